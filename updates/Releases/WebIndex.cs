using System.Net;
using System.Net.Http.Headers;
using System.Text;

namespace Cpctl.Updates.Releases;

/// <summary>
/// An index and its signature on a web server. Following redirects is safe, because the signature authenticates the file.
/// </summary>
internal sealed class WebIndex(RemoteAccess remote, string url) : IIndexPlace
{
    public async Task<SignedIndex?> ReadAsync(CancellationToken cancellationToken) =>
        await GetAsync(url, cancellationToken) is { } content
            ? new(content, Encoding.UTF8.GetString(await GetAsync(url + SignedIndex.SignatureSuffix, cancellationToken) ?? []))
            : null;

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
                            Headers = { Authorization = RemoteAccess.IsSameServer(next, first) ? LoginOf(first) : null },
                        },
                    mayLeaveTls: false,
                    limit.Token
                );
                return response.StatusCode == HttpStatusCode.NotFound
                    ? null
                    : await RemoteAccess.BodyAsync(response, SignedIndex.LargestBytes, limit.Token);
            },
            cancellationToken
        );
}
