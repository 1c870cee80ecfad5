using System.Net.Sockets;

namespace Cpctl.NodeLocal;

/// <summary>Makes the kernel close connections to a machine that has lost power or network and so sends no reset. Source: tcp(7).</summary>
public static class TcpTimeouts
{
    /// <summary>TCP_USER_TIMEOUT of Linux, in milliseconds.</summary>
    private const int UserTimeout = 18;

    /// <summary>Ends the connection when what was sent stays unacknowledged for <paramref name="limit"/>.</summary>
    /// <remarks>With this option set, .NET can't try several IP addresses on the socket, so connect it to a single one.</remarks>
    public static void LimitUnacknowledged(Socket socket, TimeSpan limit) =>
        socket.SetRawSocketOption((int)SocketOptionLevel.Tcp, UserTimeout, BitConverter.GetBytes((int)limit.TotalMilliseconds));

    /// <summary>Ends the connection when the other machine is silent for <paramref name="limit"/>, also while nothing is sent.</summary>
    /// <param name="socket">A connected socket.</param>
    /// <param name="limit">Whole seconds, at least three.</param>
    public static void LimitSilence(Socket socket, TimeSpan limit)
    {
        // TCP_USER_TIMEOUT ends the connection, so no keep-alive probe count is set. An unanswered probe is repeated each second.
        LimitUnacknowledged(socket, limit);
        socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, optionValue: true);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, (int)limit.TotalSeconds * 2 / 3);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, 1);
    }
}
