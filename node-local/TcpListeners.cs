using System.Globalization;
using System.Net;

namespace Cpctl.NodeLocal;

/// <summary>Reads the listening sockets from the kernel's TCP tables.</summary>
public static class TcpListeners
{
    private const string StateListen = "0A";

    /// <param name="proc">The path of /proc.</param>
    public static IReadOnlyList<ListeningSocket> Read(string proc) => [.. Tables(proc).SelectMany(Parse)];

    public static IEnumerable<ListeningSocket> Parse(IEnumerable<string> lines) =>
        from row in Rows(lines)
        select new ListeningSocket(
            row.Port,
            row.Inode,
            row.Address.Trim('0').Length == 0 || row.Address.EndsWith("0100007F", StringComparison.Ordinal)
        );

    /// <summary>Lists the addresses of the listening sockets. The kernel prints an address as little-endian words of four bytes.</summary>
    internal static IEnumerable<(string Inode, IPEndPoint Address)> Addresses(string proc) =>
        from row in Tables(proc).SelectMany(Rows)
        let ip = new IPAddress(Convert.FromHexString(row.Address).Chunk(4).SelectMany(word => Enumerable.Reverse(word)).ToArray())
        select (row.Inode, new IPEndPoint(ip.IsIPv4MappedToIPv6 ? ip.MapToIPv4() : ip, row.Port));

    private static IEnumerable<IEnumerable<string>> Tables(string proc) =>
        new[] { Path.Combine(proc, "net/tcp"), Path.Combine(proc, "net/tcp6") }.Where(File.Exists).Select(File.ReadLines);

    /// <summary>Parses a table whose lines are "sl local_address rem_address st … inode". An address is IP:port in hex.</summary>
    private static IEnumerable<(string Address, int Port, string Inode)> Rows(IEnumerable<string> lines)
    {
        foreach (var line in lines.Skip(1))
        {
            var fields = line.Split(' ', StringSplitOptions.RemoveEmptyEntries);
            if (
                fields is [_, var local, _, StateListen, _, _, _, _, _, var inode, ..]
                && local.Split(':') is [var address, var hex]
                && int.TryParse(hex, NumberStyles.HexNumber, CultureInfo.InvariantCulture, out var port)
            )
            {
                yield return (address, port, inode);
            }
        }
    }
}

/// <param name="Inode">Identifies the socket for as long as it is open.</param>
/// <param name="ServesLoopback">Whether it listens on 127.0.0.1 or on every address.</param>
public sealed record ListeningSocket(int Port, string Inode, bool ServesLoopback);
