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
    private static readonly JsonDocumentOptions Options = new() { AllowDuplicateProperties = false };

    /// <returns>Null for the JSON literal null.</returns>
    /// <exception cref="JsonException">The text is not JSON, or has a duplicate property or invalid Unicode.</exception>
    public static JsonNode? Parse(string json) => Parse(Encoding.UTF8.GetBytes(json));

    /// <inheritdoc cref="Parse(string)"/>
    public static JsonNode? Parse(ReadOnlySpan<byte> json)
    {
        if (!Utf8.IsValid(json))
            throw new JsonException("it is not UTF-8");
        if (json.IndexOf("\\u"u8) >= 0)
            CheckEscapes(json);
#pragma warning disable RS0030 // This is the wrapper that all other code must use.
        return JsonNode.Parse(json, documentOptions: Options);
#pragma warning restore RS0030
    }

    /// <returns>Null if there is no text, or it is not valid JSON.</returns>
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
    private static void CheckEscapes(ReadOnlySpan<byte> json)
    {
        var reader = new Utf8JsonReader(json);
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
