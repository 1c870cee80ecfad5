using System.Globalization;
using System.Text.Json.Nodes;
using Cpctl.Recovery.Objects;

namespace Cpctl.Recovery.ObjectRestore;

/// <summary>Decides which restored admission settings would reject older objects, and which rejections are temporary. Pure.</summary>
internal static class AdmissionRules
{
    public const string Group = "admissionregistration.k8s.io";

    /// <summary>
    /// The messages of rejections that end once a just-restored object is ready, each with the seconds to keep retrying. A quota can't
    /// count a new CRD's objects until the quota controller has run discovery again, which it does every 30 seconds.
    /// </summary>
    private static readonly (string Text, int Seconds)[] Passing =
    [
        ("failed calling webhook", 60),
        ("conversion webhook for", 60),
        ("status unknown for quota", 45),
        ("Too many requests", 30),
        ("error looking up service account", 5),
        ("No API token found for service account", 5),
        ("no PriorityClass with name", 2),
        ("pod rejected: RuntimeClass", 2),
    ];

    /// <returns>The cause of a temporary rejection, and the seconds to keep retrying; (null, 0) for a permanent rejection.</returns>
    public static (string? Text, int Seconds) Transient(string refusal) =>
        Array.Find(Passing, cause => refusal.Contains(cause.Text, StringComparison.Ordinal));

    /// <summary>
    /// Returns the fields that a restore sets late, because they would reject other restored objects: a namespace's pod security level, and
    /// a quota's object counts that were exceeded in the backup. Pod limits are never set late, because controllers create pods at once.
    /// </summary>
    public static IEnumerable<string[]> LateFields(ApiObject past)
    {
        string[] level = ["metadata", "labels", "pod-security.kubernetes.io/enforce"];
        if (past.Kind.Id == ObjectKind.Namespaces && past.Text(level) is not null)
            yield return level;
        if (past.Kind.Id != "resourcequotas")
            yield break;
        foreach (var (key, hard) in ObjectJson.At(past.Json, "spec", "hard") as JsonObject ?? [])
        {
            var countsObjects = key.StartsWith("count/", StringComparison.Ordinal) && key != "count/pods";
            if (countsObjects && Number(past.Text("status", "used", key)) > Number(hard?.ToString()))
                yield return ["spec", "hard", key];
        }
    }

    /// <summary>Adds to a merge patch the admission settings that the restore postponed and the live object still lacks.</summary>
    public static void AddLateFields(JsonObject patch, ApiObject past, ApiObject live)
    {
        foreach (var path in LateFields(past).Where(one => live.Text(one) is null))
            ObjectJson.Set(patch, path, ObjectJson.At(past.Json, path));
    }

    /// <summary>Whether a webhook configuration or a policy owns the object.</summary>
    public static bool Own(ApiObject obj) => obj.Owners.Any(owner => $"{owner["apiVersion"]}".StartsWith(Group, StringComparison.Ordinal));

    public static long? Number(string? text) => long.TryParse(text, CultureInfo.InvariantCulture, out var number) ? number : null;
}
