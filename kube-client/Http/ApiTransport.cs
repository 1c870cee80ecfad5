using System.Net;
using System.Net.Http.Headers;
using System.Net.Security;
using System.Net.WebSockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Cpctl.Api.Contract;
using Cpctl.KubeClient.Access;
using Cpctl.KubeClient.Proxies;

namespace Cpctl.KubeClient.Http;

/// <summary>
/// The HTTP connections to API servers for one set of credentials. It is replaced as a whole when they change; unused connections close by
/// themselves.
/// </summary>
internal sealed class ApiTransport : IDisposable
{
    private readonly HttpMessageInvoker _http;
    private readonly FileMetadataSnapshot _files;
    private readonly DateTimeOffset? _expires;
    private readonly AuthenticationHeaderValue? _authorization;
    private readonly string? _serverName;

    private ApiTransport(ClusterConnectionConfig access, FileMetadataSnapshot files, DateTimeOffset? expires, HttpMessageHandler handler)
    {
        Access = access;
        _files = files;
        _expires = expires;
        _http = new HttpMessageInvoker(access.ActsAs is { } other ? new ImpersonatingHandler(other, handler) : handler);
        _authorization =
            access.BasicLogin is { } login ? new AuthenticationHeaderValue("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes(login)))
            : access.BearerToken is { } token ? new AuthenticationHeaderValue("Bearer", token)
            : null;
        _serverName = access.TlsServerName;
    }

    public ClusterConnectionConfig Access { get; }

    public static async Task<ApiTransport> CreateAsync(
        ClusterConnectionConfig access,
        KubernetesClientOptions options,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        // Record the credential files' metadata first, so that a file that changes while this method runs is reloaded later.
        var stamps = new FileMetadataSnapshot(access.SourceFiles);
        var effective = access;
        DateTimeOffset? end = null;
        if (access.CredentialSource is { } source)
        {
            var credential = await source.GetAsync(options, time, cancellationToken);
            end = credential.Expires;
            effective = access with
            {
                BearerToken = credential.Token ?? access.BearerToken,
                ClientCertificatePem = credential.CertificatePem ?? access.ClientCertificatePem,
                ClientKeyPem = credential.KeyPem ?? access.ClientKeyPem,
            };
        }

        try
        {
            return new ApiTransport(effective, stamps, end, options.Handler ?? Network.Current.Handler(HandlerFor(effective, options)));
        }
        catch (Exception ex) when (ex is CryptographicException or ArgumentException)
        {
            throw new CpctlException(
                ExitCode.BadInput,
                $"Can't use the credentials for {access}",
                ex.Message,
                "Check that certificate, key and CA are in PEM format, and that the key belongs to the certificate.",
                ex
            );
        }
    }

    public bool IsStale(DateTimeOffset now) => _files.Changed || (_expires is { } end && now >= end - TimeSpan.FromSeconds(10));

    public Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        request.Version = HttpVersion.Version20;
        request.VersionPolicy = HttpVersionPolicy.RequestVersionOrLower;
        request.Headers.Authorization = _authorization;
        if (_serverName is not null)
        {
            // Set the Host header, because the HTTP handler takes the TLS server name from it.
            request.Headers.Host = _serverName;
        }

        return _http.SendAsync(request, cancellationToken);
    }

    /// <summary>Opens a WebSocket with the same trust and identity, over HTTP/1.1.</summary>
    /// <param name="address">As for a request; https becomes wss.</param>
    /// <param name="protocol">The subprotocol that the server has to agree to.</param>
    /// <param name="cancellationToken">Ends the attempt, not the socket.</param>
    /// <exception cref="WebSocketException">The server can't be reached, or refused.</exception>
    public async Task<ClientWebSocket> ConnectAsync(Uri address, string protocol, CancellationToken cancellationToken)
    {
        var socket = new ClientWebSocket();
        try
        {
            socket.Options.AddSubProtocol(protocol);
            socket.Options.CollectHttpResponseDetails = true;

            // Send pings to detect a server that has lost power, and because load balancers often drop a connection idle for 20 seconds.
            socket.Options.KeepAliveInterval = TimeSpan.FromSeconds(5);
            socket.Options.KeepAliveTimeout = TimeSpan.FromSeconds(30);
            if (_authorization is not null)
                socket.Options.SetRequestHeader("Authorization", _authorization.ToString());

            if (_serverName is not null)
                socket.Options.SetRequestHeader("Host", _serverName);

            var secure = new UriBuilder(address) { Scheme = address.Scheme == Uri.UriSchemeHttps ? Uri.UriSchemeWss : Uri.UriSchemeWs };
            await socket.ConnectAsync(secure.Uri, _http, cancellationToken);
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    public void Dispose() => _http.Dispose();

    private static HttpMessageHandler HandlerFor(ClusterConnectionConfig access, KubernetesClientOptions options) =>
        (access.Proxy is { } proxy ? ProxySelector.Always(proxy) : options.Proxies).Apply(SocketsFor(access, options));

    private static SocketsHttpHandler SocketsFor(ClusterConnectionConfig access, KubernetesClientOptions options) =>
        new()
        {
            SslOptions = TlsFor(access),
            ConnectTimeout = options.ConnectTimeout,
            UseCookies = false,
            AllowAutoRedirect = false,
            AutomaticDecompression = access.DisableCompression ? DecompressionMethods.None : DecompressionMethods.GZip,
            RequestHeaderEncodingSelector = access.ActsAs is null ? null : (_, _) => Encoding.UTF8,
            EnableMultipleHttp2Connections = true,
            InitialHttp2StreamWindowSize = Http2FlowControlWindow.Bytes,
            PooledConnectionIdleTimeout = TimeSpan.FromMinutes(1),

            // Send pings, or a watch would keep waiting for a server that has lost power and so sends not even a TCP reset.
            KeepAlivePingPolicy = HttpKeepAlivePingPolicy.WithActiveRequests,
            KeepAlivePingDelay = options.PingAfter,
            KeepAlivePingTimeout = TimeSpan.FromSeconds(5),
        };

    private static SslClientAuthenticationOptions TlsFor(ClusterConnectionConfig access)
    {
        var options = TrustAnchors.FromPemOrSystem(access.AuthorityPem).ClientOptions();
        if (access.SkipTlsVerification)
            options.RemoteCertificateValidationCallback = (_, _, _, _) => true;

        if (access.ClientCertificatePem is { } certificate && access.ClientKeyPem is { } key)
        {
            var chain = new X509Certificate2Collection();
            chain.ImportFromPem(certificate);
            options.ClientCertificateContext = SslStreamCertificateContext.Create(
                X509Certificate2.CreateFromPem(certificate, key),
                [.. chain.Skip(1)],
                offline: true
            );
        }

        return options;
    }
}
