using System.Net;

namespace Cpctl.KubeClient.Proxies;

/// <summary>
/// Sends the proxy's credentials with the first request, as Go does; .NET waits for a 407 challenge, which not every proxy sends. Errors of
/// the proxy include its address, so that they are not mistaken for errors of the server.
/// </summary>
internal sealed class ProxyAuthenticationHandler : DelegatingHandler
{
    private readonly ProxySelector _rules;

    /// <param name="rules">The rules that choose the proxy for each request.</param>
    /// <param name="inner">The handler to wrap. Its redirects are disabled, as they could leak the proxy's credentials to a server.</param>
    public ProxyAuthenticationHandler(ProxySelector rules, SocketsHttpHandler inner)
        : base(inner)
    {
        _rules = rules;
        inner.Proxy = rules;
        inner.AllowAutoRedirect = false;
        inner.ConnectCallback = (context, cancellationToken) =>
        {
            // Add the proxy's credentials here, the only place where .NET exposes the CONNECT request before sending it.
            if (context.InitialRequestMessage is { Method.Method: "CONNECT" } connect && connect.RequestUri == rules.Tunnel?.Address)
                connect.Headers.ProxyAuthorization = rules.Tunnel?.Authorization;
            return TcpConnector.ConnectAsync(context.DnsEndPoint, cancellationToken);
        };
    }

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var url = request.RequestUri!;
        var proxy = _rules.For(url);

        // Add the proxy's credentials only to plain HTTP requests; an https request's headers pass through the proxy to the server.
        if (proxy is not null && url.Scheme is "http" or "ws")
            request.Headers.ProxyAuthorization = proxy.Authorization;
        HttpResponseMessage response;
        try
        {
            response = await base.SendAsync(request, cancellationToken);
        }
        catch (HttpRequestException e)
            when (proxy is not null && (IsUnreachable(e) || e.HttpRequestError is HttpRequestError.ProxyTunnelError))
        {
            throw e.StatusCode is { } status
                ? Refusal(proxy, url, status)
                : Failure($"the proxy {proxy} can't be used: {e.GetBaseException().Message}", status: null);
        }
        catch (HttpRequestException e) when (IsUnreachable(e) && _rules.SettingFor(url).Length > 0)
        {
            var variable = url.Scheme is "http" or "ws" ? "HTTP_PROXY" : "HTTPS_PROXY";
            throw Failure($"{e.GetBaseException().Message}; {variable} is ignored, because it is not the address of a proxy", status: null);
        }

        if (proxy is null || response.StatusCode != HttpStatusCode.ProxyAuthenticationRequired)
            return response;
        response.Dispose();
        throw Refusal(proxy, url, HttpStatusCode.ProxyAuthenticationRequired);
    }

    private static bool IsUnreachable(HttpRequestException failure) =>
        failure.HttpRequestError is HttpRequestError.ConnectionError or HttpRequestError.NameResolutionError;

    private static HttpRequestException Refusal(ProxyServer proxy, Uri url, HttpStatusCode status) =>
        Failure(
            status != HttpStatusCode.ProxyAuthenticationRequired ? $"the proxy {proxy} answers {(int)status} {status} for {url.Authority}"
                : proxy.Login is null ? $"the proxy {proxy} answers 407: it needs a user and a password in its address"
                : $"the proxy {proxy} answers 407: it refuses the login",
            status
        );

    // Builds the proxy error without an inner exception, because callers report only the innermost one.
    private static HttpRequestException Failure(string message, HttpStatusCode? status) =>
        new(HttpRequestError.ProxyTunnelError, message, inner: null, status);
}
