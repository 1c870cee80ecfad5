using System.Net;
using System.Net.Sockets;

namespace Cpctl.KubeClient;

/// <summary>
/// Opens TCP connections for <see cref="SocketsHttpHandler"/>, and uses less CPU than .NET when one fails. The awaitable
/// <see cref="Socket"/> methods format a stack trace on failure, for which Native AOT first builds a table of all methods. That would take
/// a quarter of the run time of <c>cpctl status</c> when the API is down.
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
            // Close the socket, which aborts a connection attempt that is still in progress.
            socket.Dispose();
            throw;
        }
    }
}
