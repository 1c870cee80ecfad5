using System.Net;
using System.Net.Sockets;
using Cpctl.Api.Node;

namespace Cpctl.StaticPods.Agent;

/// <summary>A socket to another machine that a relay of this node connects.</summary>
internal static class UpstreamSocket
{
    private static readonly TimeSpan Unacknowledged = TimeSpan.FromSeconds(5);

    /// <summary>Tries every address of a host.</summary>
    /// <exception cref="SocketException">The name has no address, or none of them takes the connection.</exception>
    public static async Task<Socket> ConnectAsync(string host, int port, CancellationToken cancellationToken)
    {
        SocketException? last = null;

        // One socket for each: .NET connects one with an option of its own kind to a single address only.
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
