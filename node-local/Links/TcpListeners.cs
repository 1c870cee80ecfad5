using System.Buffers.Binary;
using System.Globalization;
using System.Net;

namespace Cpctl.NodeLocal.Links;

/// <summary>Reads the listening sockets from the kernel's TCP tables.</summary>
public static class TcpListeners
{
    private const string StateListen = "0A";

    // From linux/netlink.h, linux/sock_diag.h and linux/inet_diag.h.
    private const int SocketDiagnostics = 4;
    private const ushort ByFamily = 20;
    private const byte Tcp = 6;
    private const uint OnlyListening = 1 << 10;

    /// <param name="proc">The path of /proc.</param>
    public static IReadOnlyList<ListeningSocket> Read(string proc) => [.. Sockets(Rows(proc))];

    public static IEnumerable<ListeningSocket> Parse(IEnumerable<string> lines) => Sockets(Rows(lines));

    private static IEnumerable<ListeningSocket> Sockets(IEnumerable<Row> rows) =>
        from row in rows
        select new ListeningSocket(row.Address.Port, row.Inode, ServesLoopback(row.Address.Address));

    private static bool ServesLoopback(IPAddress ip) =>
        ip.Equals(IPAddress.Loopback) || ip.Equals(IPAddress.Any) || ip.Equals(IPAddress.IPv6Any);

    /// <summary>Lists the addresses of the listening sockets.</summary>
    internal static IEnumerable<(string Inode, IPEndPoint Address)> Addresses(string proc) =>
        Rows(proc).Select(row => (row.Inode, row.Address));

    private static IEnumerable<Row> Rows(string proc) =>
        [.. Rows(proc, "net/tcp", IPAddress.Any), .. Rows(proc, "net/tcp6", IPAddress.IPv6Any)];

    private static IEnumerable<Row> Rows(string proc, string table, IPAddress any) =>
        !File.Exists(Path.Combine(proc, table))
            ? []
            : (proc == "/proc" ? TryQuery(any) : null) ?? Rows(File.ReadLines(Path.Combine(proc, table)));

    /// <summary>
    /// Asks the kernel for the listeners of an address family, as ss does. To print a table in /proc, the kernel visits the hash buckets
    /// of all connections, which takes tens of milliseconds.
    /// </summary>
    /// <returns>Null if the kernel lacks the module tcp_diag, or the process may not use it.</returns>
    private static List<Row>? TryQuery(IPAddress any)
    {
        try
        {
            byte[] request = [RtnetlinkMessage.Family(any), Tcp, 0, 0, .. RtnetlinkMessage.Bytes(OnlyListening), .. new byte[48]];
            var replies = NetlinkSocket
                .Exchange(RtnetlinkMessage.Message(ByFamily, RtnetlinkMessage.Dump, request), SocketDiagnostics)
                .ConvertAll(reply => reply[RtnetlinkMessage.HeaderLength..]);
            return BitConverter.ToInt32(replies[^1]) == 0 ? replies[..^1].ConvertAll(ToRow) : null;
        }
        catch (IOException)
        {
            return null;
        }

        // A reply is a struct inet_diag_msg.
        Row ToRow(byte[] reply) =>
            new(
                EndPoint(reply[8..(8 + any.GetAddressBytes().Length)], BinaryPrimitives.ReadUInt16BigEndian(reply.AsSpan(4))),
                BitConverter.ToUInt32(reply, 68).ToString(CultureInfo.InvariantCulture)
            );
    }

    private static IPEndPoint EndPoint(byte[] address, int port) =>
        new(new IPAddress(address) is var ip && ip.IsIPv4MappedToIPv6 ? ip.MapToIPv4() : ip, port);

    /// <summary>The tables in /proc print an address as little-endian words of four bytes.</summary>
    private static byte[] SwapWords(byte[] address) => [.. address.Chunk(4).SelectMany(word => Enumerable.Reverse(word))];

    /// <summary>Parses a table whose lines are "sl local_address rem_address st … inode". An address is IP:port in hex.</summary>
    private static IEnumerable<Row> Rows(IEnumerable<string> lines)
    {
        foreach (var line in lines.Skip(1))
        {
            var fields = line.Split(' ', StringSplitOptions.RemoveEmptyEntries);
            if (
                fields is [_, var local, _, StateListen, _, _, _, _, _, var inode, ..]
                && local.Split(':') is [{ Length: 8 or 32 } address, var hex]
                && address.All(char.IsAsciiHexDigit)
                && ushort.TryParse(hex, NumberStyles.HexNumber, CultureInfo.InvariantCulture, out var port)
            )
            {
                yield return new(EndPoint(SwapWords(Convert.FromHexString(address)), port), inode);
            }
        }
    }

    private sealed record Row(IPEndPoint Address, string Inode);
}

/// <param name="Inode">Identifies the socket for as long as it is open.</param>
/// <param name="ServesLoopback">Whether it listens on 127.0.0.1 or on every address.</param>
public sealed record ListeningSocket(int Port, string Inode, bool ServesLoopback);
