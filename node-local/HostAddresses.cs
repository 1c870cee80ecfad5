using System.Net;
using System.Net.Sockets;

namespace Cpctl.NodeLocal;

public static class HostAddresses
{
    /// <summary>The addresses of every interface that is up, including loopback.</summary>
    public static IReadOnlyList<IPAddress> All => HostPlatform.Current.Addresses();

    /// <summary>The primary IPv4 address, or else the primary IPv6 address; null if there is none.</summary>
    public static IPAddress? Primary => PrimaryOf(AddressFamily.InterNetwork) ?? PrimaryOf(AddressFamily.InterNetworkV6);

    /// <summary>The source address of the default route, or else the first non-loopback address; null if there is none.</summary>
    public static IPAddress? PrimaryOf(AddressFamily family)
    {
        var host = HostPlatform.Current;
        var present = All.Where(address => address.AddressFamily == family && !IPAddress.IsLoopback(address));
        if (family == AddressFamily.InterNetwork)
            return host.SourceTowards(IPAddress.Parse("192.0.2.1")) ?? present.FirstOrDefault();

        // The kernel prefers a temporary IPv6 address as the source, so return a stable address of the same interface instead.
        return (host.SourceTowards(IPAddress.Parse("2001:db8::1")) ?? present.FirstOrDefault(IpAddressRules.IsUsable)) is { } source
            ? host.AddressBeside(source, family)
            : null;
    }
}
