using System.Net;
using System.Text;
using System.Text.Json.Nodes;

namespace Cpctl.KubeClient.Access;

/// <summary>
/// The identity that a kubeconfig's user impersonates (<c>as</c>, <c>as-uid</c>, <c>as-groups</c>, <c>as-user-extra</c>). Users rely on it
/// to drop privileges.
/// </summary>
/// <param name="Headers">The Impersonate-* HTTP headers. A header with several values appears once for each value.</param>
internal sealed record ImpersonationConfig(IReadOnlyList<(string Name, string Value)> Headers)
{
    /// <summary>
    /// The characters that an HTTP header name may hold besides letters and digits (RFC 7230, section 3.2.6), except the escape sign %.
    /// </summary>
    private const string NameCharacters = "!#$&'*+-.^_`|~";

    /// <param name="user">The user entry of a kubeconfig.</param>
    /// <returns>The identity to impersonate; null if the entry sets none.</returns>
    /// <exception cref="FormatException">The entry has as-groups, as-uid or as-user-extra but no "as"; kubectl refuses it too.</exception>
    public static ImpersonationConfig? FromKubeconfig(JsonObject user)
    {
        (string, string)[] rest =
        [
            .. Values(user["as-uid"]).Select(uid => ("Impersonate-Uid", uid)),
            .. Values(user["as-groups"]).Select(group => ("Impersonate-Group", group)),
            .. (user["as-user-extra"] as JsonObject ?? []).SelectMany(extra =>
                Values(extra.Value).Select(value => ($"Impersonate-Extra-{Escape(extra.Key)}", value))
            ),
        ];
        var name = Values(user["as"]).FirstOrDefault();
        if (name is null)
        {
            return rest.Length == 0
                ? null
                : throw new FormatException("its user acts as groups, a uid or extra values without \"as\", the user's name");
        }

        (string Name, string Value)[] headers = [("Impersonate-User", name), .. rest];
        return headers.FirstOrDefault(header => header.Value.Any(char.IsControl)) is { Name: { } broken }
            ? throw new FormatException($"what its user acts as has a control character ({broken})")
            : new ImpersonationConfig(headers);
    }

    /// <summary>
    /// Adds the impersonation headers to a request. The API server needs one header line per value, but .NET joins values with commas. This
    /// method therefore separates the values with a line break and the header's name, which requires HTTP/1.1. A kubeconfig can't use line
    /// breaks to inject other headers, because values with control characters are rejected.
    /// </summary>
    public void AddTo(HttpRequestMessage request)
    {
        foreach (var values in Headers.GroupBy(header => header.Name, header => header.Value, StringComparer.OrdinalIgnoreCase))
        {
            request.Headers.TryAddWithoutValidation(values.Key, string.Join($"\r\n{values.Key}: ", values));
            if (values.Skip(1).Any())
                request.Version = HttpVersion.Version11;
        }
    }

    private static IEnumerable<string> Values(JsonNode? node) =>
        node switch
        {
            null => [],
            JsonArray list => list.Select(item => item?.ToString() ?? ""),
            _ => node.ToString() is { Length: > 0 } text ? [text] : [],
        };

    /// <summary>Percent-encodes an as-user-extra key for a header name. The API server lowercases the name, then decodes it.</summary>
    private static string Escape(string key) =>
        string.Concat(
            Encoding
                .UTF8.GetBytes(key)
                .Select(character =>
                    char.IsAsciiLetterOrDigit((char)character) || NameCharacters.Contains((char)character, StringComparison.Ordinal)
                        ? $"{(char)character}"
                        : $"%{character:X2}"
                )
        );
}
