using System.Net;
using System.Text;

namespace Cpctl.StaticPods.Updates.Releases;

/// <summary>Two files on a web server. Redirects are followed: the signature tells whether it is the right file.</summary>
internal sealed class WebIndex(RemoteAccess remote, string url) : IIndexPlace
{
    public async Task<SignedIndex?> ReadAsync(CancellationToken cancellationToken) =>
        await GetAsync(url, cancellationToken) is { } content
            ? new(content, Encoding.UTF8.GetString(await GetAsync(url + SignedIndex.SignatureSuffix, cancellationToken) ?? []))
            : null;

    private Task<byte[]?> GetAsync(string file, CancellationToken cancellationToken) =>
        remote.RunAsync(
            $"{file} can't be fetched",
            async limit =>
            {
                using var request = new HttpRequestMessage(HttpMethod.Get, new Uri(file));
                using var response = await remote.SendAsync(request, limit.Token);
                return response.StatusCode == HttpStatusCode.NotFound
                    ? null
                    : await RemoteAccess.BodyAsync(response, SignedIndex.LargestBytes, limit.Token);
            },
            cancellationToken
        );
}
