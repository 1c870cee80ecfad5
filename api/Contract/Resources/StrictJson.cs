using System.Buffers;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Unicode;

namespace Cpctl.Api.Contract.Resources;

/// <summary>
/// Parses JSON and validates it up front. JsonNode alone validates lazily: a duplicate property or invalid Unicode throws on first access,
/// with an exception other than JsonException, far from the code that handles corrupt JSON.
/// </summary>
public static class StrictJson
{
    /// <summary>The JSON depth limit for API objects: the API server stores up to 10,000 levels, and a list response adds more.</summary>
    private const int ObjectDepth = 10_100;

    /// <returns>Null for the JSON literal null.</returns>
    /// <exception cref="JsonException">The text is not JSON, or has a duplicate property or invalid Unicode.</exception>
    public static JsonNode? Parse(string json) => Parse(Encoding.UTF8.GetBytes(json));

    /// <inheritdoc cref="Parse(string)"/>
    public static JsonNode? Parse(ReadOnlySpan<byte> json) => Parse(json, maxDepth: 64);

    /// <summary>Parses a Kubernetes object of any kind, or a list of them, however deeply it is nested.</summary>
    /// <exception cref="JsonException">As <see cref="Parse(string)"/>, or the JSON is not an object.</exception>
    public static JsonObject ParseObject(ReadOnlySpan<byte> json) =>
        Parse(json, ObjectDepth) as JsonObject ?? throw new JsonException("it is no object");

    /// <summary>Serializes JSON as deep as <see cref="ParseObject"/> accepts. ToJsonString and JsonSerializer allow less depth.</summary>
    public static byte[] ToUtf8(JsonNode node)
    {
        var buffer = new ArrayBufferWriter<byte>();
        using (var writer = new Utf8JsonWriter(buffer, new JsonWriterOptions { MaxDepth = ObjectDepth }))
            node.WriteTo(writer);
        return buffer.WrittenSpan.ToArray();
    }

    private static JsonNode? Parse(ReadOnlySpan<byte> json, int maxDepth)
    {
        if (!Utf8.IsValid(json))
            throw new JsonException("it is not UTF-8");
        if (json.IndexOf("\\u"u8) >= 0)
            CheckEscapes(json, maxDepth);
#pragma warning disable RS0030 // This is the wrapper that all other code must use.
        return JsonNode.Parse(json, documentOptions: new JsonDocumentOptions { AllowDuplicateProperties = false, MaxDepth = maxDepth });
#pragma warning restore RS0030
    }

    /// <returns>The parsed JSON; null if the text is null or not valid JSON.</returns>
    public static JsonNode? TryParse(string? json) => json is null ? null : TryParse(Encoding.UTF8.GetBytes(json));

    /// <inheritdoc cref="TryParse(string)"/>
    public static JsonNode? TryParse(ReadOnlySpan<byte> json)
    {
        try
        {
            return Parse(json);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <summary>Rejects escapes that form an unpaired surrogate.</summary>
    private static void CheckEscapes(ReadOnlySpan<byte> json, int maxDepth)
    {
        var reader = new Utf8JsonReader(json, new JsonReaderOptions { MaxDepth = maxDepth });
        while (reader.Read())
        {
            if (!reader.ValueIsEscaped)
                continue;
            try
            {
                _ = reader.GetString();
            }
            catch (InvalidOperationException e)
            {
                throw new JsonException($"a text in it is not valid Unicode: {e.Message}", e);
            }
        }
    }
}
