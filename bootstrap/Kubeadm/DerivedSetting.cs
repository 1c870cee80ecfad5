using System.Text.Json.Nodes;

namespace Cpctl.Bootstrap.Kubeadm;

/// <summary>One setting of a kubeadm node, as a part of a ControlPlane's spec.</summary>
/// <param name="Source">Names it for users, without its value, which may be a password.</param>
/// <param name="Fields">A merge patch of the spec; null if no spec can say the same.</param>
/// <param name="Obstacle">Why no spec can.</param>
internal sealed record DerivedSetting(string Source, JsonObject? Fields, string? Obstacle = null)
{
    /// <param name="path">The names that lead from the spec to the field.</param>
    public static DerivedSetting Of(string source, JsonNode? value, params string[] path) =>
        new(source, (JsonObject)Enumerable.Reverse(path).Aggregate(value, (inner, name) => new JsonObject { [name] = inner })!);

    public static DerivedSetting Impossible(string source, string why) => new(source, null, why);

    public static JsonArray List(IEnumerable<string> items) => [.. items.Select(item => (JsonNode)item)];
}
