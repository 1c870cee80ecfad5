using System.Globalization;
using System.Text.Json.Nodes;
using Cpctl.Recovery.Objects;

namespace Cpctl.Recovery.ObjectRestore;

/// <summary>Knows which restored rules would keep out older objects, and which refusals pass by themselves. Pure.</summary>
internal static class AdmissionRules
{
    public const string Group = "admissionregistration.k8s.io";

    /// <summary>
    /// The texts of the refusals that end when something just restored becomes ready, each with the seconds to wait for that. A quota
    /// can't count the objects of a new definition until its controller has run discovery again, which it does every 30 seconds.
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

    /// <returns>The cause of a refusal that may pass, and the seconds to wait for that; (null, 0) for a final refusal.</returns>
    public static (string? Text, int Seconds) Transient(string refusal) =>
        Array.Find(Passing, cause => refusal.Contains(cause.Text, StringComparison.Ordinal));

    /// <summary>
    /// The fields that a restore sets only after the objects that they would keep out: a namespace's pod security level, and the object
    /// counts of a quota that were exceeded in the backup. Limits on pods are never late, because controllers make pods at once.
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

    /// <summary>Adds the late fields that the live object lacks to a merge patch.</summary>
    public static void AddLateFields(JsonObject patch, ApiObject past, ApiObject live)
    {
        foreach (var path in LateFields(past).Where(one => live.Text(one) is null))
            ObjectJson.Set(patch, path, ObjectJson.At(past.Json, path));
    }

    /// <summary>Whether a webhook configuration or a policy owns the object.</summary>
    public static bool Own(ApiObject obj) => obj.Owners.Any(owner => $"{owner["apiVersion"]}".StartsWith(Group, StringComparison.Ordinal));

    public static long? Number(string? text) => long.TryParse(text, CultureInfo.InvariantCulture, out var number) ? number : null;
}
