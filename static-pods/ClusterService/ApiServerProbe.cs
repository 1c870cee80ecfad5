using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Kubernetes.Access;

namespace Cpctl.StaticPods.ClusterService;

/// <summary>
/// Asks API servers whether they are ready. It keeps connections, because a handshake costs both sides more than the answer. A kept
/// connection may lead to a server that drains while its successor is ready behind the same address, so only a new one can say no.
/// </summary>
public sealed class ApiServerProbe : IDisposable
{
    /// <summary>Only an API server has a certificate for it; kubelets have theirs from the same authority.</summary>
    private const string ServiceName = "kubernetes.default.svc";

    private static readonly TimeSpan DefaultTimeout = TimeSpan.FromSeconds(2);

    /// <summary>A server that takes no new connections is noticed after this time.</summary>
    private static readonly TimeSpan ConnectionLifetime = TimeSpan.FromSeconds(30);

    private readonly string _authorityFile;
    private readonly HttpClient _keeping;
    private readonly HttpClient _connecting;

    /// <param name="authorityFile">The cluster's authorities, PEM; read again for every connection, as they are rotated.</param>
    /// <param name="timeout">For connecting and for the answer together; two seconds when null.</param>
    public ApiServerProbe(string authorityFile, TimeSpan? timeout = null)
    {
        _authorityFile = authorityFile;
        _keeping = Client(ConnectionLifetime, timeout ?? DefaultTimeout);
        _connecting = Client(TimeSpan.Zero, timeout ?? DefaultTimeout);
    }

    /// <summary>The API server of the node that has an address.</summary>
    public static Uri At(string ip) => new UriBuilder(Uri.UriSchemeHttps, ip, ComponentPorts.ApiServer).Uri;

    /// <summary>False also when nothing answers.</summary>
    public Task<bool> IsReadyAsync(string ip, CancellationToken cancellationToken) => IsReadyAsync(At(ip), cancellationToken);

    /// <inheritdoc cref="IsReadyAsync(string, CancellationToken)"/>
    public async Task<bool> IsReadyAsync(Uri server, CancellationToken cancellationToken)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        deadline.CancelAfter(_keeping.Timeout);
        var isReady = await AskAsync(_keeping, server, deadline.Token) || await AskAsync(_connecting, server, deadline.Token);
        cancellationToken.ThrowIfCancellationRequested();
        return isReady;
    }

    /// <summary>Whether this node's API server takes connections, ready or not.</summary>
    public async Task<bool> IsListeningAsync(CancellationToken cancellationToken)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        deadline.CancelAfter(_connecting.Timeout);
        using var client = new TcpClient();
        try
        {
            await client.ConnectAsync(IPAddress.Loopback, ComponentPorts.ApiServer, deadline.Token);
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

    private static async Task<bool> AskAsync(HttpClient client, Uri server, CancellationToken cancellationToken)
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

    private HttpClient Client(TimeSpan connectionLifetime, TimeSpan timeout) =>
        new(
            new SocketsHttpHandler
            {
                UseProxy = false,
                PooledConnectionLifetime = connectionLifetime,
                ConnectTimeout = timeout,
                SslOptions = new SslClientAuthenticationOptions { RemoteCertificateValidationCallback = IsTrusted },
            }
        )
        {
            Timeout = timeout,
        };

    private bool IsTrusted(object sender, X509Certificate? certificate, X509Chain? presented, SslPolicyErrors errors)
    {
        // The name must fit; only the chain is judged anew, for the system does not know our authority.
        return certificate is X509Certificate2 leaf
            && (errors & ~SslPolicyErrors.RemoteCertificateChainErrors) == SslPolicyErrors.None
            && TrustAnchors.FromPem(File.ReadAllText(_authorityFile)).Vouch(leaf, presented?.ChainPolicy.ExtraStore);
    }
}
