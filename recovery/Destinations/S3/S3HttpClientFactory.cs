using Amazon.Runtime;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Access;
using Cpctl.KubeClient.Proxies;

namespace Cpctl.Recovery.Destinations.S3;

/// <summary>Gives the SDK one HTTP client for all calls to a store. The creator disposes of it.</summary>
internal sealed class S3HttpClientFactory(HttpMessageHandler handler) : HttpClientFactory, IDisposable
{
    /// <summary>How long a request may wait for its response to start: enough to upload an 8 MiB part at 70 kB/s.</summary>
    private static readonly TimeSpan AnswerWithin = TimeSpan.FromMinutes(2);

    private readonly HttpClient _http = Network.Current.Client(handler, AnswerWithin);

    /// <param name="authorities">Trusted CAs as PEM; null for the system's.</param>
    public static HttpMessageHandler Handler(string? authorities) => ProxySelector.OfProcess.Apply(Sockets(authorities));

    private static SocketsHttpHandler Sockets(string? authorities) =>
        new()
        {
            ConnectTimeout = TimeSpan.FromSeconds(10),
            UseCookies = false,

            // Redirects are reported to the user: a request signed for one region or host is not valid for another.
            AllowAutoRedirect = false,
            SslOptions = TrustAnchors.FromPemOrSystem(authorities).ClientOptions(),
        };

    public override HttpClient CreateHttpClient(IClientConfig clientConfig) => _http;

    public override bool UseSDKHttpClientCaching(IClientConfig clientConfig) => false;

    public override bool DisposeHttpClientsAfterUse(IClientConfig clientConfig) => false;

    public void Dispose() => _http.Dispose();
}
