using System.Text.Json.Nodes;

namespace Cpctl.KubeClient;

/// <summary>Builds JSON merge patches that set one annotation or label. A null value removes it.</summary>
public static class MetadataPatch
{
    public static JsonObject Annotation(string key, string? value) => Of("annotations", key, value);

    public static JsonObject Label(string key, string? value) => Of("labels", key, value);

    private static JsonObject Of(string map, string key, string? value) =>
        new() { ["metadata"] = new JsonObject { [map] = new JsonObject { [key] = value } } };
}
