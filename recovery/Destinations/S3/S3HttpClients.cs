using Amazon.Runtime;
using Cpctl.Api.Kubernetes.Access;
using Cpctl.Api.Kubernetes.Proxies;

namespace Cpctl.Recovery.Destinations.S3;

/// <summary>Gives the library one client for all calls to a store; whoever made it disposes of it.</summary>
internal sealed class S3HttpClients(HttpMessageHandler handler) : HttpClientFactory, IDisposable
{
    /// <summary>To an answer's beginning: a part of 8 MiB gets there in that time even at 70 kB/s.</summary>
    private static readonly TimeSpan AnswerWithin = TimeSpan.FromMinutes(2);

    private readonly HttpClient _http = new(handler) { Timeout = AnswerWithin };

    /// <param name="authorities">PEM; null for those of this system.</param>
    public static HttpMessageHandler Handler(string? authorities) => ProxyRules.OfProcess.Apply(Sockets(authorities));

    private static SocketsHttpHandler Sockets(string? authorities) =>
        new()
        {
            ConnectTimeout = TimeSpan.FromSeconds(10),
            UseCookies = false,

            // Redirects are answers for people: another region, another host. Nothing signed for one is good for the other.
            AllowAutoRedirect = false,
            SslOptions = TrustAnchors.FromPemOrSystem(authorities).ClientOptions(),
        };

    public override HttpClient CreateHttpClient(IClientConfig clientConfig) => _http;

    public override bool UseSDKHttpClientCaching(IClientConfig clientConfig) => false;

    public override bool DisposeHttpClientsAfterUse(IClientConfig clientConfig) => false;

    public void Dispose() => _http.Dispose();
}
