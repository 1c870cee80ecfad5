using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Cpctl.Api.Contract.Configuration;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Access;

namespace Cpctl.Cluster.KubernetesService;

/// <summary>
/// Probes the readiness of API servers. Connections are reused, because a TLS handshake costs both sides more than the request. A reused
/// connection may lead to a draining server whose successor is ready at the same address, so a failure is confirmed on a new one.
/// </summary>
public sealed class ApiServerProbe : IDisposable
{
    /// <summary>
    /// The name that a probed server's certificate must contain. Only API servers' certificates have it; checking the CA alone is not
    /// enough, because the CA also signs kubelet certificates.
    /// </summary>
    private const string ServiceName = "kubernetes.default.svc";

    private static readonly TimeSpan DefaultTimeout = TimeSpan.FromSeconds(2);

    /// <summary>How long a connection is reused. This bounds the time to detect a server that no longer accepts new connections.</summary>
    private static readonly TimeSpan ConnectionLifetime = TimeSpan.FromSeconds(30);

    private readonly string _authorityFile;
    private readonly TimeSpan _timeout;
    private readonly HttpClient _keeping;
    private readonly HttpClient _connecting;

    /// <param name="authorityFile">The PEM file of the cluster's CAs; read for every connection, because they can be rotated.</param>
    /// <param name="timeout">The limit for connecting and responding together; two seconds if null.</param>
    public ApiServerProbe(string authorityFile, TimeSpan? timeout = null)
    {
        _authorityFile = authorityFile;
        _timeout = timeout ?? DefaultTimeout;
        _keeping = Client(ConnectionLifetime);
        _connecting = Client(TimeSpan.Zero);
    }

    /// <summary>The URL of the API server on the node with this address.</summary>
    public static Uri At(string ip) => new UriBuilder(Uri.UriSchemeHttps, ip, ComponentPorts.ApiServer).Uri;

    /// <summary>Whether the server reports ready; false if it is unreachable.</summary>
    public Task<bool> IsReadyAsync(string ip, CancellationToken cancellationToken) => IsReadyAsync(At(ip), cancellationToken);

    /// <inheritdoc cref="IsReadyAsync(string, CancellationToken)"/>
    public async Task<bool> IsReadyAsync(Uri server, CancellationToken cancellationToken)
    {
        using var deadline = new TimeoutToken(_timeout, cancellationToken);
        var isReady = await ProbeAsync(_keeping, server, deadline.Token) || await ProbeAsync(_connecting, server, deadline.Token);
        cancellationToken.ThrowIfCancellationRequested();
        return isReady;
    }

    /// <summary>Whether this node's API server accepts connections, ready or not.</summary>
    public async Task<bool> IsListeningAsync(CancellationToken cancellationToken)
    {
        using var deadline = new TimeoutToken(_timeout, cancellationToken);
        try
        {
            await Network.Current.ProbeAsync("127.0.0.1", ComponentPorts.ApiServer, tls: null, deadline.Token);
            return true;
        }
        catch (Exception e) when (e is SocketException or OperationCanceledException && !cancellationToken.IsCancellationRequested)
        {
            return false;
        }
    }

    public void Dispose()
    {
        _keeping.Dispose();
        _connecting.Dispose();
    }

    private static async Task<bool> ProbeAsync(HttpClient client, Uri server, CancellationToken cancellationToken)
    {
        try
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, new Uri(server, "/readyz")) { Headers = { Host = ServiceName } };
            using var response = await client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancellationToken);
            return response.IsSuccessStatusCode;
        }
        catch (Exception e) when (e is HttpRequestException or OperationCanceledException)
        {
            return false;
        }
    }

    private HttpClient Client(TimeSpan connectionLifetime) =>
        Network.Current.Client(
            new SocketsHttpHandler
            {
                UseProxy = false,
                PooledConnectionLifetime = connectionLifetime,
                ConnectTimeout = _timeout,
                SslOptions = new SslClientAuthenticationOptions { RemoteCertificateValidationCallback = IsTrusted },
            },
            _timeout
        );

    private bool IsTrusted(object sender, X509Certificate? certificate, X509Chain? presented, SslPolicyErrors errors)
    {
        // The host name must match. The chain is verified separately, because the system does not trust the cluster's CA.
        return certificate is X509Certificate2 leaf
            && (errors & ~SslPolicyErrors.RemoteCertificateChainErrors) == SslPolicyErrors.None
            && TrustAnchors.FromPem(File.ReadAllText(_authorityFile)).Trusts(leaf, presented?.ChainPolicy.ExtraStore);
    }
}
