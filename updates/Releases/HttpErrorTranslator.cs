using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using Cpctl.Updates.Releases.Oci;

namespace Cpctl.Updates.Releases;

/// <summary>Turns an error response into an exception that includes the server's own explanation.</summary>
internal static class HttpErrorTranslator
{
    private const int LargestBody = 64 << 10;
    private const int LongestQuote = 600;

    /// <exception cref="HttpRequestException">The status is an error.</exception>
    public static async Task ThrowIfFailedAsync(HttpResponseMessage response, CancellationToken cancellationToken)
    {
        if (response.IsSuccessStatusCode)
            return;
        var explanation = await FromBodyAsync(response.Content, cancellationToken) is { Length: > 0 } text
            ? text
            : AuthChallenge.Of(response).Select(one => one["error_description"] ?? one["error"]).OfType<string>().FirstOrDefault();
        var quote = explanation is null
            ? ""
            : $" ({EscapedText.OfLine(explanation.Length > LongestQuote ? explanation[..LongestQuote] + "…" : explanation)})";
        throw new HttpRequestException(
            $"the server answers {(int)response.StatusCode} {response.StatusCode}{quote}",
            inner: null,
            response.StatusCode
        );
    }

    private static async Task<string?> FromBodyAsync(HttpContent content, CancellationToken cancellationToken)
    {
        var body = new byte[LargestBody];
        try
        {
            await using var stream = await content.ReadAsStreamAsync(cancellationToken);
            body = body[..await stream.ReadAtLeastAsync(body, body.Length, throwOnEndOfStream: false, cancellationToken)];
            return StrictJson.Parse(body) is JsonObject json ? FromJson(json) : null;
        }
        catch (JsonException)
        {
            // Quote the response body in the error unless it is HTML, which would bury the message.
            var plain = Encoding.UTF8.GetString(body).Trim();
            return plain.StartsWith('<') ? null : plain;
        }
        catch (IOException)
        {
            return null;
        }
    }

    /// <summary>
    /// Extracts the error message from a JSON response. Registries send errors[], as the distribution spec says. Token services send
    /// OAuth's fields, or "details".
    /// </summary>
    private static string? FromJson(JsonObject json) =>
        json["errors"] is JsonArray errors
            ? string.Join("; ", errors.OfType<JsonObject>().Select(error => Join(error["code"], error["message"], error["detail"])))
            : Join(json["error"], json["error_description"], json["details"], json["message"]);

    private static string Join(params JsonNode?[] parts) =>
        string.Join(
            ": ",
            parts
                .Select(part => part is JsonValue ? part.ToString() : part?.ToJsonString())
                .Where(text => text is not (null or "" or "{}" or "[]"))
        );
}
