using System.Net;
using System.Net.Sockets;

namespace Cpctl.Api.Kubernetes;

/// <summary>
/// Connects as <see cref="SocketsHttpHandler"/> does by itself, but fails sooner. The awaitable methods of <see cref="Socket"/> put a stack
/// trace into their exception as text, and for the first such text Native AOT builds a table of all methods: a quarter of the time that
/// <c>cpctl status</c> takes without an API.
/// </summary>
internal static class TcpConnector
{
    /// <summary>Tries every address of the host name.</summary>
    /// <exception cref="SocketException">The name has no address, or none of them takes the connection.</exception>
    public static async ValueTask<Stream> ConnectAsync(DnsEndPoint server, CancellationToken cancellationToken)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            using var attempt = new SocketAsyncEventArgs { RemoteEndPoint = server };
            var ended = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            attempt.Completed += (_, _) => ended.SetResult();
            if (socket.ConnectAsync(attempt))
                await ended.Task.WaitAsync(cancellationToken);

            return attempt.SocketError == SocketError.Success
                ? new NetworkStream(socket, ownsSocket: true)
                : throw new SocketException((int)attempt.SocketError);
        }
        catch
        {
            // Ends an attempt that is still under way.
            socket.Dispose();
            throw;
        }
    }
}
