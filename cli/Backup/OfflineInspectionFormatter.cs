using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Text;
using Cpctl.Cli.Terminal;
using Cpctl.Etcd.Client;
using Cpctl.Recovery.Bundles;
using Cpctl.Recovery.Inspection;

namespace Cpctl.Cli.Backup;

/// <summary>Formats the result of inspecting a backup or a data directory as text or JSON.</summary>
internal static class OfflineInspectionFormatter
{
    public static void Write(TerminalWriter output, InspectedDataDirectory found) =>
        EtcdDatabaseTextFormatter.Write(output, About(found), found.Content);

    public static JsonObject ToJson(InspectedDataDirectory found) => EtcdDatabaseJsonFormatter.Of(About(found), found.Content);

    public static void Write(TerminalWriter output, InspectedBackup found)
    {
        if (found.Bundle is not null)
            BackupManifestFormatter.Write(output, found.Bundle);
        if (found.Snapshot is null)
            return;
        if (found.Bundle is not null)
            output.WriteLine();
        EtcdDatabaseTextFormatter.Write(output, AboutSnapshot(), found.Snapshot);
    }

    public static JsonObject ToJson(InspectedBackup found)
    {
        var about = found.Bundle is null ? AboutSnapshot() : BackupManifestFormatter.About(found.Bundle);
        return found.Snapshot is null ? about : EtcdDatabaseJsonFormatter.Of(about, found.Snapshot);
    }

    /// <summary>Prints whether the backup is good, and its problems if it is not.</summary>
    public static void WriteVerdict(TerminalWriter output, string backup, InspectedBackup found)
    {
        var database = found.Snapshot?.Database;
        var held = database is null
            ? ""
            : TerminalLine.Of($": revision {database.Revision}, {database.Keys} keys, hash {database.HashText ?? "-"}");
        output.WriteLine($"{backup} is {(found.IsGood ? "good" : "NOT good")}{held}");
        foreach (var problem in found.Problems)
            output.WriteLine($"  {problem}");
        if (found.Bundle?.Origin is { } origin)
            output.WriteLine($"  authority {BundleSignerDescription.Of(origin)}");
        foreach (var note in database?.Notes ?? [])
            output.WriteLine($"  note: {note}");
    }

    private static JsonObject AboutSnapshot() => new() { ["kind"] = "etcd snapshot" };

    private static JsonObject About(InspectedDataDirectory found) =>
        new()
        {
            ["kind"] = "etcd data directory",
            ["memberId"] = found.Owner is null ? null : MemberId.ToText(found.Owner.MemberId),
            ["clusterId"] = found.Owner is null ? null : MemberId.ToText(found.Owner.ClusterId),
            ["log"] = found.Log is not { } log
                ? null
                : new JsonObject
                {
                    ["lastTerm"] = log.LastTerm,
                    ["lastIndex"] = log.LastIndex,
                    ["recordedCommit"] = log.RecordedCommit,
                },
        };
}
