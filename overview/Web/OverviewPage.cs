using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Overview.Views;

namespace Cpctl.Overview.Web;

/// <summary>
/// The overview page as one HTML file. Its script and style are inline, and its Content-Security-Policy allows no others.
/// </summary>
public static class OverviewPage
{
    private static readonly string Script = Resource("page.js");
    private static readonly string Style = Resource("page.css");

    /// <summary>The JSON fields that the secret scan skips to save time: they are frequent, and hold only names and versions.</summary>
    private static readonly string[] Names = ["name", "node", "kubelet"];

    internal static string Policy { get; } =
        $"default-src 'none'; script-src {Hash(Script)}; style-src {Hash(Style)}; connect-src 'self'; img-src data:; base-uri 'none'; "
        + "form-action 'none'; require-trusted-types-for 'script'";

    /// <summary>The live page, which updates itself from the server's event stream.</summary>
    internal static string Live => With("null");

    /// <summary>A static page with one view of the cluster embedded, which needs no server.</summary>
    /// <param name="redact">Removes credentials from a text.</param>
    public static string Filled(OverviewSnapshot snapshot, Func<string, string> redact) => With(Json(snapshot, redact));

    /// <summary>
    /// Serializes to one line of JSON with every &lt; escaped, so that it can't terminate a server-sent event or a script element.
    /// </summary>
    internal static string Json(OverviewSnapshot snapshot, Func<string, string> redact) =>
        Redacted(JsonSerializer.SerializeToNode(snapshot, OverviewJson.Default.OverviewSnapshot), redact)!.ToJsonString();

    private static JsonNode? Redacted(JsonNode? node, Func<string, string> redact) =>
        node switch
        {
            JsonObject fields => new JsonObject(
                fields.Select(field =>
                    KeyValuePair.Create(field.Key, Names.Contains(field.Key) ? field.Value?.DeepClone() : Redacted(field.Value, redact))
                )
            ),
            JsonArray items => new JsonArray([.. items.Select(item => Redacted(item, redact))]),
            JsonValue value when value.GetValueKind() == JsonValueKind.String => redact((string)value!),
            _ => node?.DeepClone(),
        };

    private static string With(string json) =>
        Resource("index.html")
            .Replace("{{policy}}", Policy, StringComparison.Ordinal)
            .Replace("{{style}}", Style, StringComparison.Ordinal)
            .Replace("{{script}}", Script, StringComparison.Ordinal)
            .Replace("{{sight}}", json, StringComparison.Ordinal);

    private static string Hash(string text) => $"'sha256-{Convert.ToBase64String(SHA256.HashData(Encoding.UTF8.GetBytes(text)))}'";

    private static string Resource(string name)
    {
        using var reader = new StreamReader(typeof(OverviewPage).Assembly.GetManifestResourceStream(name)!);
        return reader.ReadToEnd();
    }
}
