using System.Net.Security;
using System.Net.Sockets;
using Cpctl.Etcd.Client;

namespace Cpctl.Agent.Failover;

/// <summary>
/// Mutual TLS for the relay between this node's API server and another node's etcd. The relay poses as the local etcd to the API server,
/// and is a client of the remote etcd. Both peers are verified as strictly as without the relay.
/// </summary>
/// <param name="member">The credentials of this node's member.</param>
/// <param name="client">The credentials of this node's agent.</param>
internal sealed class EtcdRelayTls(EtcdCredentials member, EtcdCredentials client) : IDisposable
{
    // Build the TLS options once: an API server opens about eighty etcd connections together, one per resource, with the same chain.
    private readonly SslServerAuthenticationOptions _asMember = AsMember(member);
    private readonly SslClientAuthenticationOptions _asClient = client.ToClientOptions();

    /// <exception cref="IOException">The client disconnected, or has no certificate of this cluster.</exception>
    /// <exception cref="System.Security.Authentication.AuthenticationException">The client's certificate is invalid.</exception>
    public async Task<Stream> AcceptAsync(Socket socket, CancellationToken cancellationToken)
    {
        var stream = new SslStream(new NetworkStream(socket, ownsSocket: true));
        await stream.AuthenticateAsServerAsync(_asMember, cancellationToken);
        return stream;
    }

    /// <inheritdoc cref="AcceptAsync"/>
    public async Task<Stream> ConnectAsync(Socket socket, string host, CancellationToken cancellationToken)
    {
        var stream = new SslStream(new NetworkStream(socket, ownsSocket: true));
        var options = new SslClientAuthenticationOptions
        {
            ApplicationProtocols = [SslApplicationProtocol.Http2],
            CertificateChainPolicy = _asClient.CertificateChainPolicy,
            RemoteCertificateValidationCallback = _asClient.RemoteCertificateValidationCallback,
            ClientCertificateContext = _asClient.ClientCertificateContext,
            TargetHost = host,
        };
        await stream.AuthenticateAsClientAsync(options, cancellationToken);
        return stream;
    }

    public void Dispose()
    {
        member.Dispose();
        client.Dispose();
    }

    private static SslServerAuthenticationOptions AsMember(EtcdCredentials member)
    {
        var options = member.ToServerOptions();
        options.ApplicationProtocols = [SslApplicationProtocol.Http2];
        return options;
    }
}
