using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.StaticPods.Validation;

/// <summary>
/// Rejects unknown placeholders in the spec. Agents substitute placeholders throughout a revision, including user-supplied text, so an
/// unknown one would keep every node from applying the revision.
/// </summary>
internal static class UnknownPlaceholderRule
{
    public static IEnumerable<ConfigProblem> Check(ControlPlaneSpec spec) =>
        Texts(JsonSerializer.SerializeToNode(spec, ApiJson.Default.ControlPlaneSpec))
            .Select(text => (text.Path, Unknown: NodePlaceholders.Unknown(text.Value)))
            .Where(text => text.Unknown is not null)
            .Select(text => new ConfigProblem(
                $"spec{text.Path[1..].Replace('\'', '"')}",
                $"contains {text.Unknown}",
                "text in double braces stands for a value of the node, and cpctl has none of this name",
                $"Use one of {string.Join(", ", NodePlaceholders.All)}, or write it without double braces."
            ));

    private static IEnumerable<(string Path, string Value)> Texts(JsonNode? node) =>
        node switch
        {
            JsonObject fields => fields.SelectMany(field => Texts(field.Value)),
            JsonArray items => items.SelectMany(Texts),
            JsonValue value when value.TryGetValue<string>(out var text) => [(value.GetPath(), text)],
            _ => [],
        };
}
