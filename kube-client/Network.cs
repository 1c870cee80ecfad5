using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;

namespace Cpctl.KubeClient;

/// <summary>Opens a process's outgoing connections. The default uses the real network; simulations use a subclass.</summary>
public abstract class Network
{
    private static readonly Network Real = new RealNetworkConnector();
    private static readonly AsyncLocal<Network?> Ambient = new();

    /// <summary>The network that the calling code uses: the real one, unless a simulation has set another for this async context.</summary>
    public static Network Current
    {
        get => Ambient.Value ?? Real;
        set => Ambient.Value = value;
    }

    /// <summary>The clock for connection timeouts, gRPC deadlines and certificate validity checks.</summary>
    public virtual TimeProvider Time => TimeProvider.System;

    /// <summary>Returns the path from which to read a certificate or key that a kubeconfig names. Only simulations change it.</summary>
    public virtual string CredentialFile(string path) => path;

    /// <summary>Verifies a chain. Simulations keep the result for as long as the same certificates are valid.</summary>
    public virtual bool Verify(X509Certificate2Collection chain, X509Certificate2Collection authorities, Func<bool> verify) => verify();

    /// <summary>Returns the handler to send requests with. It has the settings of <paramref name="handler"/> and disposes it.</summary>
    public virtual HttpMessageHandler Handler(HttpMessageHandler handler) => handler;

    /// <summary>Creates a client that owns <paramref name="handler"/>.</summary>
    /// <param name="timeout">The limit of each request; HttpClient's 100 seconds if null.</param>
    public virtual HttpClient Client(HttpMessageHandler handler, TimeSpan? timeout = null) =>
        timeout is { } limit ? new(handler) { Timeout = limit } : new(handler);

    /// <summary>Opens a TCP connection and closes it without sending data.</summary>
    /// <param name="tls">The options of a TLS handshake, whose callback sees the server's certificate; null for no handshake.</param>
    /// <returns>This machine's address on the connection.</returns>
    /// <exception cref="SocketException">No connection was made.</exception>
    /// <exception cref="IOException">The server broke the handshake off.</exception>
    /// <exception cref="System.Security.Authentication.AuthenticationException">The handshake failed.</exception>
    public virtual async Task<IPAddress> ProbeAsync(
        string host,
        int port,
        SslClientAuthenticationOptions? tls,
        CancellationToken cancellationToken
    )
    {
        // Throw SocketException if the machine lacks IPv6: callers would not treat .NET's NotSupportedException as an unreachable host.
        if (!Socket.OSSupportsIPv6 && IPAddress.TryParse(host, out var address) && address.AddressFamily == AddressFamily.InterNetworkV6)
            throw new SocketException((int)SocketError.AddressFamilyNotSupported);

        using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync(host, port, cancellationToken);
        var local = ((IPEndPoint)socket.LocalEndPoint!).Address;
        if (tls is not null)
        {
            await using var stream = new SslStream(new NetworkStream(socket));
            await stream.AuthenticateAsClientAsync(tls, cancellationToken);
        }

        return local.IsIPv4MappedToIPv6 ? local.MapToIPv4() : local;
    }

    /// <summary>Connects to a Unix socket and closes the connection.</summary>
    /// <exception cref="SocketException">Nothing listens there.</exception>
    public virtual async Task ProbeSocketAsync(string path, CancellationToken cancellationToken)
    {
        using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        await socket.ConnectAsync(new UnixDomainSocketEndPoint(path), cancellationToken);
    }

    /// <summary>Sends an empty UDP datagram.</summary>
    /// <exception cref="SocketException">There is no route.</exception>
    public virtual async Task AnnounceAsync(IPEndPoint target, CancellationToken cancellationToken)
    {
        using var socket = new Socket(target.AddressFamily, SocketType.Dgram, ProtocolType.Udp);
        await socket.SendToAsync(ReadOnlyMemory<byte>.Empty, target, cancellationToken);
    }

    private sealed class RealNetworkConnector : Network;
}
