using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;

namespace Cpctl.KubeClient;

/// <summary>Serializes values for JSON merge patches.</summary>
public static class MergePatchValue
{
    /// <summary>Builds a merge patch that replaces a whole record. Absent properties are set to null, or they would be kept.</summary>
    public static JsonNode Whole<T>(T value, JsonTypeInfo<T> type)
        where T : class
    {
        var json = JsonSerializer.SerializeToNode(value, type)!;
        if (json is JsonObject fields)
        {
            foreach (var property in type.Properties)
                fields.TryAdd(property.Name, null);
        }

        return json;
    }
}
