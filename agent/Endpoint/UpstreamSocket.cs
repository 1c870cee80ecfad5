using System.Net;
using System.Net.Sockets;
using Cpctl.NodeLocal;

namespace Cpctl.Agent.Endpoint;

/// <summary>Opens the outgoing connections of this node's TCP proxies, which lead to API servers and etcd members.</summary>
internal static class UpstreamSocket
{
    private static readonly TimeSpan Unacknowledged = TimeSpan.FromSeconds(5);

    /// <summary>Opens a TCP connection to a host, trying each of its IP addresses until one accepts.</summary>
    /// <exception cref="SocketException">The name has no address, or none of them takes the connection.</exception>
    public static async Task<Socket> ConnectAsync(string host, int port, CancellationToken cancellationToken)
    {
        SocketException? last = null;

        // Use a new socket for each address: after a raw option has been set, .NET lets a socket try only a single address.
        foreach (var address in await Dns.GetHostAddressesAsync(host, cancellationToken))
        {
            var socket = Create();
            try
            {
                await socket.ConnectAsync(address, port, cancellationToken);
                return socket;
            }
            catch (Exception e)
            {
                socket.Dispose();
                if (e is not SocketException refused)
                    throw;
                last = refused;
            }
        }

        throw last ?? new SocketException((int)SocketError.HostNotFound);
    }

    private static Socket Create()
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        TcpTimeouts.LimitUnacknowledged(socket, Unacknowledged);
        return socket;
    }
}
