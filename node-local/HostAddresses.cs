using System.Net;
using System.Net.Sockets;

namespace Cpctl.NodeLocal;

public static class HostAddresses
{
    /// <summary>The addresses of every interface that is up, including loopback.</summary>
    public static IReadOnlyList<IPAddress> All => InterfaceAddresses.Read();

    /// <summary>The primary IPv4 address, or else the primary IPv6 address; null if there is none.</summary>
    public static IPAddress? Primary => PrimaryOf(AddressFamily.InterNetwork) ?? PrimaryOf(AddressFamily.InterNetworkV6);

    /// <summary>The source address of the default route, or else the first non-loopback address; null if there is none.</summary>
    public static IPAddress? PrimaryOf(AddressFamily family)
    {
        var present = All.Where(address => address.AddressFamily == family && !IPAddress.IsLoopback(address));
        if (family == AddressFamily.InterNetwork)
            return SourceTowards(IPAddress.Parse("192.0.2.1")) ?? present.FirstOrDefault();

        // The kernel prefers a temporary IPv6 address as the source, so return a stable address of the same interface instead.
        return (SourceTowards(IPAddress.Parse("2001:db8::1")) ?? present.FirstOrDefault(IpAddressRules.IsUsable)) is { } source
            ? DualStackAddress.Beside(source, family)
            : null;
    }

    /// <summary>
    /// Finds the source address of the route to a destination; null without a route. Connecting a datagram socket sends nothing.
    /// </summary>
    private static IPAddress? SourceTowards(IPAddress destination)
    {
        try
        {
            using var socket = new Socket(destination.AddressFamily, SocketType.Dgram, ProtocolType.Udp);
            socket.Connect(destination, 9);
            return (socket.LocalEndPoint as IPEndPoint)?.Address;
        }
        catch (SocketException)
        {
            return null;
        }
    }
}
