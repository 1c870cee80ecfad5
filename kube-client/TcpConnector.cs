using System.Net;
using System.Net.Sockets;

namespace Cpctl.KubeClient;

/// <summary>Opens TCP connections as <see cref="SocketsHttpHandler"/> does by default.</summary>
internal static class TcpConnector
{
    /// <summary>Tries every address of the host name.</summary>
    /// <exception cref="SocketException">The name has no address, or none of them takes the connection.</exception>
    public static async ValueTask<Stream> ConnectAsync(DnsEndPoint server, CancellationToken cancellationToken)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(server, cancellationToken);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
