using System.Net;
using System.Net.Http.Headers;
using System.Text;

namespace Cpctl.Updates.Releases;

/// <summary>
/// An index and its signature on a web server. Following redirects is safe, because the signature authenticates the file.
/// </summary>
internal sealed class HttpReleaseIndexLocation(ReleaseHttpClient remote, string url) : IReleaseIndexLocation
{
    public async Task<SignedReleaseIndex?> ReadAsync(CancellationToken cancellationToken) =>
        await GetAsync(url, cancellationToken) is { } content
            ? new(content, Encoding.UTF8.GetString(await GetAsync(SignatureOf(url), cancellationToken) ?? []))
            : null;

    /// <summary>
    /// The URL of an index's signature. The suffix follows the file's name, which is the end of the path if that ends in .json, and
    /// otherwise the end of the query, as in /download?file=index.json.
    /// </summary>
    private static string SignatureOf(string index)
    {
        var sent = index.Split('#')[0];
        var path = sent.Split('?')[0];
        return sent.Insert(
            path.EndsWith(".json", StringComparison.OrdinalIgnoreCase) ? path.Length : sent.Length,
            SignedReleaseIndex.SignatureSuffix
        );
    }

    private static AuthenticationHeaderValue? LoginOf(Uri address)
    {
        var login = Uri.UnescapeDataString(address.UserInfo) + (address.UserInfo.Contains(':', StringComparison.Ordinal) ? "" : ":");
        return address.UserInfo.Length == 0 ? null : new("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes(login)));
    }

    private Task<byte[]?> GetAsync(string file, CancellationToken cancellationToken) =>
        remote.RunAsync(
            $"{file} can't be fetched",
            async limit =>
            {
                var first = new Uri(file);
                using var response = await remote.SendAsync(
                    first,
                    next =>
                        new(HttpMethod.Get, next)
                        {
                            Headers = { Authorization = ReleaseHttpClient.IsSameServer(next, first) ? LoginOf(first) : null },
                        },
                    mayLeaveTls: false,
                    limit.Token
                );
                return response.StatusCode == HttpStatusCode.NotFound
                    ? null
                    : await ReleaseHttpClient.BodyAsync(response, SignedReleaseIndex.LargestBytes, limit.Token);
            },
            cancellationToken
        );
}
