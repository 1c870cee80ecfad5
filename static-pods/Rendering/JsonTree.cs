using System.Text.Json.Nodes;

namespace Cpctl.StaticPods.Rendering;

/// <summary>Helpers that build JSON trees without reflection.</summary>
public static class JsonTree
{
    public static JsonArray Strings(IEnumerable<string> values) => [.. values.Select(value => (JsonNode)value)];

    /// <summary>
    /// Copies a tree with apiVersion and kind first and all other fields sorted, at every level. The API server returns a user's objects in
    /// its own field order, and a different order must not create a revision.
    /// </summary>
    public static JsonObject Canonical(JsonObject tree)
    {
        var ordered = new JsonObject();
        foreach (
            var (name, value) in tree.OrderBy(field =>
                    field.Key is "apiVersion" ? 0
                    : field.Key is "kind" ? 1
                    : 2
                )
                .ThenBy(field => field.Key, StringComparer.Ordinal)
        )
        {
            ordered[name] = CanonicalNode(value);
        }

        return ordered;
    }

    private static JsonNode? CanonicalNode(JsonNode? node) =>
        node switch
        {
            JsonObject inner => Canonical(inner),
            JsonArray array => new JsonArray([.. array.Select(CanonicalNode)]),
            _ => node?.DeepClone(),
        };

    /// <summary>
    /// Merges <paramref name="over"/> into a copy of <paramref name="under"/>: objects merge field by field, other values replace, and null
    /// removes a field.
    /// </summary>
    public static JsonObject Merge(JsonObject under, JsonObject? over)
    {
        var merged = (JsonObject)under.DeepClone();
        foreach (var (name, value) in over ?? [])
        {
            if (value is null)
                merged.Remove(name);
            else
                merged[name] = value is JsonObject inner && merged[name] is JsonObject below ? Merge(below, inner) : value.DeepClone();
        }

        return merged;
    }
}
