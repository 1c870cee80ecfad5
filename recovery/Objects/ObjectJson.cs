using System.Text.Json.Nodes;

namespace Cpctl.Recovery.Objects;

/// <summary>Reads and edits the JSON of objects whose fields may be absent.</summary>
internal static class ObjectJson
{
    public static IEnumerable<JsonObject> Items(JsonNode? array) => (array as JsonArray ?? []).OfType<JsonObject>();

    public static IReadOnlyList<string> Texts(JsonNode? array) =>
        [.. (array as JsonArray ?? []).OfType<JsonValue>().Select(text => text.ToString())];

    public static JsonNode? At(JsonNode? root, params ReadOnlySpan<string> path)
    {
        foreach (var field in path)
            root = (root as JsonObject)?[field];
        return root;
    }

    /// <summary>Sets a field to a copy of the value. Null removes the field, and the mappings that this leaves empty.</summary>
    public static void Set(JsonObject root, ReadOnlySpan<string> path, JsonNode? value)
    {
        if (path.Length == 1)
        {
            if (value is null)
                root.Remove(path[0]);
            else
                root[path[0]] = value.DeepClone();
            return;
        }

        if (value is not null)
            root[path[0]] ??= new JsonObject();
        if (root[path[0]] is not JsonObject inner)
            return;
        Set(inner, path[1..], value);
        if (inner.Count == 0)
            root.Remove(path[0]);
    }
}
