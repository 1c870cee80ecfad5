using System.Net.Sockets;

namespace Cpctl.Agent.Endpoint;

/// <summary>Forwards one client's connection to an API server unchanged. TLS is end to end.</summary>
internal sealed class ProxiedApiConnection(Socket client, Socket socket, Uri server) : IDisposable
{
    /// <summary>
    /// The size of a copy buffer. It is small, because each connection has two buffers and most connections are idle watches.
    /// </summary>
    private const int BufferSize = 16 * 1024;

    public Uri Server => server;

    /// <summary>
    /// Copies traffic in both directions until the client and the API server have both closed the connection, or either side fails.
    /// </summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var end = cancellationToken.Register(Dispose);
        await Task.WhenAll(PassAsync(client, socket), PassAsync(socket, client));
    }

    public void Dispose()
    {
        client.Dispose();
        socket.Dispose();
    }

    private async Task PassAsync(Socket from, Socket to)
    {
        try
        {
            // A NetworkStream can't be made of a socket that the other direction has already shut down.
            var buffer = new byte[BufferSize].AsMemory();
            while (await from.ReceiveAsync(buffer, CancellationToken.None) is > 0 and var count)
            {
                for (var sent = 0; sent < count; )
                    sent += await to.SendAsync(buffer[sent..count], CancellationToken.None);
            }

            to.Shutdown(SocketShutdown.Send);
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            // Close both sides, so that neither keeps waiting for the other.
            Dispose();
        }
    }
}
