using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Cpctl.Api.Contract.Resources;

/// <summary>Deserializes records from JSON that may be missing or damaged.</summary>
public static class JsonRecordReader
{
    /// <returns>The deserialized record; null if the JSON text is null or malformed.</returns>
    public static T? TryRead<T>(string? json, JsonTypeInfo<T> type)
        where T : class => json is null ? null : TryRead(Encoding.UTF8.GetBytes(json), type);

    /// <returns>The deserialized record; null if the JSON is malformed.</returns>
    public static T? TryRead<T>(ReadOnlySpan<byte> json, JsonTypeInfo<T> type)
        where T : class
    {
        try
        {
            return JsonSerializer.Deserialize(json, type);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <summary>Reads a JSON file; null when it does not exist.</summary>
    /// <exception cref="InvalidDataException">The file is malformed.</exception>
    public static T? Load<T>(string file, JsonTypeInfo<T> type)
        where T : class
    {
        try
        {
            return File.Exists(file) ? JsonSerializer.Deserialize(File.ReadAllBytes(file), type) : null;
        }
        catch (JsonException e)
        {
            throw new InvalidDataException($"{file} is damaged: {e.Message}", e);
        }
    }
}
