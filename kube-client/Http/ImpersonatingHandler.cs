using Cpctl.KubeClient.Access;

namespace Cpctl.KubeClient.Http;

/// <summary>Adds the impersonation headers to every request, including the one that opens a WebSocket.</summary>
internal sealed class ImpersonatingHandler(ImpersonationConfig impersonation, HttpMessageHandler inner) : DelegatingHandler(inner)
{
    protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        impersonation.AddTo(request);
        return base.SendAsync(request, cancellationToken);
    }
}
