using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.StaticPods.Revisions.History;

namespace Cpctl.StaticPods.Upgrades;

/// <summary>Lists every field in which two specs differ, with both values unless they may be confidential. Pure.</summary>
public static class SpecFieldDiff
{
    private const int LongestValue = 120;

    /// <summary>The spec paths whose values are hidden, because users put arbitrary content there, including passwords.</summary>
    private static readonly string[] Opaque = [".extraFiles.", ".extraFiles[", ".extraEnv", ".content", ".dropIns", ".containerd.config"];

    public static IEnumerable<string> Between(ControlPlaneSpec before, ControlPlaneSpec after) =>
        Between(
            "spec",
            JsonSerializer.SerializeToNode(before, ApiJson.Default.ControlPlaneSpec),
            JsonSerializer.SerializeToNode(after, ApiJson.Default.ControlPlaneSpec)
        );

    /// <param name="path">The field path of the compared values, with which each line begins.</param>
    /// <returns>Lines such as "spec.dns.replicas 2 → 3".</returns>
    public static IEnumerable<string> Between(string path, JsonNode? before, JsonNode? after)
    {
        if (JsonNode.DeepEquals(before, after))
            return [];
        var (left, right) = (Parts(before), Parts(after));
        string[] inner =
        [
            .. left
                .Keys.Union(right.Keys, StringComparer.Ordinal)
                .SelectMany(part => Between(path + part, left.GetValueOrDefault(part), right.GetValueOrDefault(part))),
        ];
        return inner.Length > 0 && before is not JsonValue && after is not JsonValue
            ? inner
            : [$"{path} {Text(path, before)} → {Text(path, after)}"];
    }

    /// <summary>Returns the children of a JSON object or array, keyed by their path suffix: ".name" or "[0]".</summary>
    private static Dictionary<string, JsonNode?> Parts(JsonNode? node) =>
        node switch
        {
            JsonObject fields => fields.ToDictionary(field => $".{field.Key}", field => field.Value, StringComparer.Ordinal),
            JsonArray items => items.Index().ToDictionary(item => $"[{item.Index}]", item => (JsonNode?)item.Item, StringComparer.Ordinal),
            _ => new(StringComparer.Ordinal),
        };

    private static string Text(string path, JsonNode? node) =>
        node switch
        {
            null => "none",
            JsonObject fields => fields.Count == 0 ? "{}" : "{…}",
            JsonArray items => items.Count == 0 ? "[]" : "[…]",
            _ when Opaque.Any(part => path.Contains(part, StringComparison.Ordinal)) || SensitiveValues.Is(path, node.ToString()) =>
                SensitiveValues.Hidden,
            _ when node.ToString() is var text && (text.Length > LongestValue || text.Contains('\n', StringComparison.Ordinal)) => "(text)",
            _ => node.ToString(),
        };
}
