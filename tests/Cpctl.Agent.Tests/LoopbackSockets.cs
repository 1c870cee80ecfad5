using System.Net;
using System.Net.Sockets;

namespace Cpctl.Agent.Tests;

internal static class LoopbackSockets
{
    public static Socket Listen(int port = 0)
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        socket.Bind(new IPEndPoint(IPAddress.Loopback, port));
        socket.Listen();
        return socket;
    }

    public static Uri UrlOf(Socket socket) => new($"https://{socket.LocalEndPoint}");

    public static async Task<byte[]> ReadAsync(Stream stream, int count)
    {
        var read = new byte[count];
        await stream.ReadExactlyAsync(read, TestContext.Current.CancellationToken);
        return read;
    }

    /// <summary>Reads one byte. Returns zero at the end of the stream, also after a reset.</summary>
    public static async Task<int> ReadToEndAsync(Stream stream)
    {
        try
        {
            return await stream.ReadAsync(new byte[1], TestContext.Current.CancellationToken);
        }
        catch (IOException)
        {
            return 0;
        }
    }
}
