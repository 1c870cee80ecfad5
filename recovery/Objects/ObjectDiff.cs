using System.Text;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using Cpctl.StaticPods.Revisions.History;
using DiffPlex.Renderer;

namespace Cpctl.Recovery.Objects;

/// <summary>Compares two states of an object as YAML. Pure.</summary>
internal static class ObjectDiff
{
    /// <summary>A copy of the object without the fields that change although nobody edits it.</summary>
    public static JsonObject Content(ApiObject obj)
    {
        var copy = obj.Copy();
        foreach (var field in (string[])["resourceVersion", "generation", "managedFields", "selfLink"])
            copy.Metadata.Remove(field);
        if (obj.Kind.HasStatus)
            copy.Json.Remove("status");
        return copy.Json;
    }

    /// <param name="from">The <see cref="Content"/> before; null if the object did not exist.</param>
    /// <param name="to">The <see cref="Content"/> afterwards; null if the object no longer exists.</param>
    /// <returns>A unified diff; empty if both are equal.</returns>
    public static string Between(ObjectName name, JsonObject? from, JsonObject? to, bool showsSecrets)
    {
        if (JsonNode.DeepEquals(from, to))
            return "";
        if (name.Kind == ObjectKind.Secrets && !showsSecrets)
            (from, to) = (Masked(from, null), Masked(to, from));
        var title = EscapedText.OfLine(name.ToString());
        return UnidiffRenderer
            .GenerateUnidiff(
                Lines(from),
                Lines(to),
                from is null ? "/dev/null" : title,
                to is null ? "/dev/null" : title,
                ignoreWhitespace: false
            )
            .ReplaceLineEndings("\n");
    }

    /// <summary>
    /// Masks a Secret's values. Its annotations are masked too, because tools such as kubectl copy the whole Secret into one.
    /// </summary>
    private static JsonObject? Masked(JsonObject? secret, JsonObject? earlier)
    {
        var masked = secret?.DeepClone().AsObject();
        foreach (
            var path in (string[][])
                [
                    ["data"],
                    ["metadata", "annotations"],
                ]
        )
        {
            foreach (var (key, value) in ObjectJson.At(secret, path) as JsonObject ?? [])
            {
                var isChanged = ObjectJson.At(earlier, [.. path, key]) is { } before && !JsonNode.DeepEquals(before, value);
                ObjectJson.At(masked, path)![key] = isChanged ? SensitiveValues.HiddenAndChanged : SensitiveValues.Hidden;
            }
        }

        return masked;
    }

    private static string Lines(JsonObject? obj) => obj is null ? "" : Yaml.Write(Sorted(obj, 0))[..^1];

    /// <summary>Sorts the keys as kubectl does, so that their order does not show up in a diff.</summary>
    private static JsonNode? Sorted(JsonNode? node, int depth) =>
        node switch
        {
            // Show deeper levels as one line of JSON, because YAML's indentation grows with the square of the depth.
            JsonObject or JsonArray when depth > 100 => JsonValue.Create(Encoding.UTF8.GetString(StrictJson.ToUtf8(node))),
            JsonObject map => new JsonObject(
                map.OrderBy(field => field.Key, StringComparer.Ordinal)
                    .Select(field => KeyValuePair.Create(field.Key, Sorted(field.Value, depth + 1)))
            ),
            JsonArray list => new JsonArray([.. list.Select(item => Sorted(item, depth + 1))]),
            _ => node?.DeepClone(),
        };
}
