using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Text;
using Cpctl.Bootstrap.Install;

namespace Cpctl.Recovery.Restore.Present;

/// <summary>Formats the restore plan's list of revoked access and finished work that the restore would bring back. Pure.</summary>
public static class RestoredAccessWarning
{
    /// <summary>The warning for a restore that can't compare the backup with the running cluster.</summary>
    public const string Unknown =
        "What was revoked or ended since the backup comes back, so repeat it: deleted join tokens, role bindings, service accounts and "
        + "Secrets, replaced keys and credentials, evictions of nodes. Jobs and CronJobs that ran since may run again.";

    private const int MostNames = 20;

    /// <summary>The spec fields whose values the plan prints, so that the user can tell which were revoked. None is secret.</summary>
    private static readonly string[] Shown =
    [
        "backup.recipients",
        "backup.destination.directory",
        "backup.destination.s3.bucket",
        "updates.source",
        "updates.channel",
        "updates.publicKeys",
        "apiServer.oidc.issuerURL",
    ];

    /// <summary>Lists what the restored cluster will trust and run, for a restore without a running cluster to compare it with.</summary>
    /// <param name="spec">The spec after the restore.</param>
    internal static string Of(SecurityObjectHashes backup, JsonObject spec)
    {
        List<string> lines =
        [
            .. from field in Shown
            let value = SettingsKeptOnRestore.Find(spec, field)
            where value is JsonValue or JsonArray { Count: > 0 }
            let text = value is JsonArray list ? string.Join(", ", list.Select(item => item?.ToString())) : value.ToString()
            select $"spec.{field}: {text}",
            .. Line(
                "settings to check",
                SettingsKeptOnRestore.Revocable.Where(field =>
                    SettingsKeptOnRestore.Find(spec, field) is JsonValue or JsonObject or JsonArray { Count: > 0 }
                ),
                field => $"spec.{field}"
            ),
            .. Line("join tokens", Below(backup, ObjectsKeptOnRestore.JoinTokens), key => key[ObjectsKeptOnRestore.JoinTokens.Length..]),
            .. Line("paused", RestoreEtcdKeyEditor.KeptPauses(backup.ControlPlane), name => name),
            .. Work(backup, _ => true),
        ];
        return Block(Unknown, lines);
    }

    /// <summary>Lists the differences between the backup and the running cluster that the restore undoes.</summary>
    /// <param name="spec">The running spec with the user's patch, and the spec after the restore.</param>
    /// <param name="stays">Whether an etcd key is kept from the running cluster instead of restored.</param>
    internal static string Of(
        SecurityObjectHashes backup,
        SecurityObjectHashes present,
        (JsonNode? Wanted, JsonObject Restored) spec,
        Func<string, bool> stays
    )
    {
        List<string> lines = [.. Line("settings that go back", Fields(spec.Wanted, spec.Restored), field => $"spec.{field}")];
        foreach (var (folder, kind) in SecurityObjectHashes.Grants.Concat(SecurityObjectHashes.Restrictions))
        {
            var differing = Below(backup, folder).Where(key => !stays(key) && Differs(key)).ToLookup(present.Hashes.ContainsKey);
            var created = SecurityObjectHashes.Restrictions.Contains((folder, kind))
                ? Below(present, folder).Except(backup.Hashes.Keys)
                : [];
            lines.AddRange(Line($"deleted {kind} that come back", differing[false], Name));
            lines.AddRange(Line($"changed {kind} that go back", differing[true].Where(key => !ObjectsKeptOnRestore.IsOverlaid(key)), Name));
            lines.AddRange(Line($"new {kind} that are lost", created, Name));

            string Name(string key) => key[folder.Length..];
        }

        lines.AddRange(Work(backup, Differs));
        return lines.Count == 0
            ? "Since the backup, no setting has changed, no access was revoked, and no Job or CronJob has run that would run again."
            : Block("The restore undoes these changes. Repeat those that revoked access or ended work:", lines);

        bool Differs(string key) => backup.Hashes[key] != present.Hashes.GetValueOrDefault(key);
    }

    private static IEnumerable<string> Work(SecurityObjectHashes backup, Func<string, bool> mayHaveRun) =>
        [
            .. Line("CronJobs that may repeat their last run", Below(backup, SecurityObjectHashes.CronJobs).Where(mayHaveRun), key =>
                key[SecurityObjectHashes.CronJobs.Length..]
            ),
            .. Line("Jobs that may run again", Below(backup, SecurityObjectHashes.Jobs).Where(mayHaveRun), key =>
                key[SecurityObjectHashes.Jobs.Length..]
            ),
        ];

    /// <summary>The paths at which two specs differ. Values are left out, because they may hold passwords.</summary>
    private static IEnumerable<string> Fields(JsonNode? one, JsonNode other) =>
        ConfigChangesSinceInstall.Find(one, other).Select(difference => difference.Split(": ", 2)[0]);

    private static IEnumerable<string> Below(SecurityObjectHashes objects, string folder) =>
        objects.Hashes.Keys.Where(key => key.StartsWith(folder, StringComparison.Ordinal));

    private static string[] Line(string label, IEnumerable<string> items, Func<string, string> name) =>
        items.Select(name).ToList() is { Count: > 0 } names
            ? [$"{label}: {string.Join(", ", names.Take(MostNames))}{(names.Count > MostNames ? More(names.Count - MostNames) : "")}"]
            : [];

    private static string More(int count) => TerminalLine.Of($" and {count} more (`cpctl backup diff` lists them)");

    private static string Block(string heading, IEnumerable<string> lines) =>
        string.Join("\n  ", [heading, .. lines.Select(EscapedText.OfLine)]);
}
