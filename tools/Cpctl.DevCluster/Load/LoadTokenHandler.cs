using System.Net.Http.Headers;

namespace Cpctl.DevCluster.Load;

/// <summary>Sends the current token with each request, like a client that rereads its pod's token file.</summary>
internal sealed class LoadTokenHandler(LoadToken token, HttpMessageHandler inner) : DelegatingHandler(inner)
{
    protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        request.Headers.Authorization = new AuthenticationHeaderValue("Bearer", token.Value);
        return base.SendAsync(request, cancellationToken);
    }
}
