using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.StaticPods.Revisions.History;

namespace Cpctl.Recovery.Objects;

/// <summary>
/// Compares an object of a backup with a live one, field by field, apart from the <see cref="ExplainedFields"/>. Pure.
/// </summary>
internal static class ObjectComparison
{
    private const int LongestValue = 80;

    /// <summary>Whether the live object lacks an owner, or differs in a field that is not expected to change in a restore.</summary>
    public static bool Differs(ApiObject past, ApiObject live) => LacksOwner(past, live) || Fields(past, live).Any();

    /// <summary>Whether the other object lacks one of this object's owners. Matches them by name, because a restore changes uids.</summary>
    public static bool LacksOwner(ApiObject obj, ApiObject other) => Owners(obj).Except(Owners(other), StringComparer.Ordinal).Any();

    /// <summary>Whether Kubernetes recreates the object under another name when its owner is restored, like a ReplicaSet's pods.</summary>
    public static bool IsRemade(ApiObject obj) =>
        obj.Kind.Id is "pods" or "replicasets.apps" or "controllerrevisions.apps" or "endpointslices.discovery.k8s.io" && obj.Owners.Any();

    /// <summary>Returns the backup's object with the live values in the fields expected to differ. Owners are matched by name.</summary>
    public static JsonObject HideExplained(ApiObject past, ApiObject live)
    {
        if (!Differs(past, live) && !LacksOwner(live, past))
            return live.Json;
        var aligned = ExplainedFields.Align(past, live).Json;
        if (LacksOwner(past, live) || LacksOwner(live, past))
            ObjectJson.Set(aligned, ["metadata", "ownerReferences"], past.Metadata["ownerReferences"]);
        return aligned;
    }

    /// <summary>Describes each field in which a restored object unexpectedly differs from the backup.</summary>
    /// <param name="stored">The API server's response to the write, which shows what admission did.</param>
    /// <param name="live">The object as it was read afterwards, which also shows what controllers did.</param>
    /// <param name="hasStatus">Whether the status was written too. Only the response's is compared, as controllers update it.</param>
    public static IEnumerable<string> Unexplained(ApiObject past, ApiObject stored, ApiObject live, bool hasStatus)
    {
        var status = Walk("status", past.Json["status"], stored.Json["status"])
            .Where(field => hasStatus && field.Past is not null && !field.Path.EndsWith(".observedGeneration", StringComparison.Ordinal))
            .ToList();
        var atWrite = Fields(past, stored).Concat(status).Select(field => field.Path).ToHashSet(StringComparer.Ordinal);
        return from field in Fields(past, live).Concat(status)
            let isLater = !atWrite.Contains(field.Path)
            where !isLater || (field.Past is not null && !ExplainedFields.IsChangedByControllers(past.Kind, field.Path))
            let cause = isLater ? "it was changed after the write"
            : field.Live is null ? "the kind's schema lacks it now, or a webhook removed it"
            : "a default or a mutating admission rule set it"
            select $"{field.Path} was {Show(past, field.Past)}, and is {Show(past, field.Live)} ({cause})";
    }

    // Align the live object too, because aligning removes empty mappings.
    private static IEnumerable<(string Path, JsonNode? Past, JsonNode? Live)> Fields(ApiObject past, ApiObject live) =>
        Walk("", ExplainedFields.Align(past, live).Json, ExplainedFields.Align(live, live).Json);

    /// <summary>Returns the fields below a path that differ. A null counts as an absent field.</summary>
    public static IEnumerable<(string Path, JsonNode? Past, JsonNode? Live)> Walk(string path, JsonNode? past, JsonNode? live)
    {
        if (JsonNode.DeepEquals(past, live))
            return [];
        if (past is JsonArray before && live is JsonArray after && before.Count == after.Count)
            return before.SelectMany((item, index) => Walk($"{path}[{index.ToString(CultureInfo.InvariantCulture)}]", item, after[index]));

        // Treat an absent mapping as an empty one, so that a field has the same path whether or not it has siblings.
        var (left, right) = (past as JsonObject ?? [], live as JsonObject ?? []);
        if (past is not (null or JsonObject) || live is not (null or JsonObject) || left.Count + right.Count == 0)
            return [(path, past, live)];
        return left.Concat(right)
            .Select(field => field.Key)
            .Distinct(StringComparer.Ordinal)
            .SelectMany(key => Walk(path.Length == 0 ? key : $"{path}.{key}", left[key], right[key]));
    }

    /// <summary>Shortens a value for a message, and hides the values of a Secret.</summary>
    public static string Show(ApiObject obj, JsonNode? value)
    {
        if (value is null || obj.Kind.Id == ObjectKind.Secrets)
            return value is null ? "absent" : SensitiveValues.Hidden;
        var text = Encoding.UTF8.GetString(StrictJson.ToUtf8(value));
        return text.Length > LongestValue ? $"{text[..LongestValue]}..." : text;
    }

    private static IEnumerable<string> Owners(ApiObject obj) => obj.Owners.Select(owner => $"{owner["kind"]} {owner["name"]}");
}
