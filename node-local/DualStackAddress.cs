using System.Globalization;
using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;

namespace Cpctl.NodeLocal;

/// <summary>Finds a dual-stack node's second address: one of the other IP family, on the interface that has the primary address.</summary>
public static class DualStackAddress
{
    private const string IPv6Table = "/proc/net/if_inet6";

    /// <summary>
    /// The kernel's IFA_F_* flags of unstable IPv6 addresses: temporary (RFC 8981), failed duplicate detection, deprecated, tentative.
    /// </summary>
    private const int Unreliable = 0x01 | 0x08 | 0x20 | 0x40;

    /// <summary>IFA_F_PERMANENT: configured statically, not derived from a router advertisement.</summary>
    private const int Permanent = 0x80;

    /// <returns>The address of the other IP family on the same interface; null if the interface has no stable one.</returns>
    public static IPAddress? Of(IPAddress first) =>
        HostPlatform.Current.AddressBeside(
            first,
            first.AddressFamily == AddressFamily.InterNetwork ? AddressFamily.InterNetworkV6 : AddressFamily.InterNetwork
        );

    /// <summary>The stable address of a family on the interface that has <paramref name="first"/>; null if there is none.</summary>
    internal static IPAddress? Beside(IPAddress first, AddressFamily family)
    {
        var nic = NetworkInterface.GetAllNetworkInterfaces().FirstOrDefault(nic => Addresses(nic).Contains(first));
        if (nic is null)
            return null;
        if (family == AddressFamily.InterNetworkV6)
            return File.Exists(IPv6Table) ? ChooseIPv6(File.ReadLines(IPv6Table), nic.Name) : null;
        return Addresses(nic)
            .FirstOrDefault(address => address.AddressFamily == AddressFamily.InterNetwork && IpAddressRules.IsUsable(address));
    }

    /// <param name="table">
    /// Lines of /proc/net/if_inet6: address, index, prefix length, scope and flags in hexadecimal, and the interface's name.
    /// </param>
    /// <param name="nic">The interface.</param>
    /// <returns>A deterministic choice: permanent addresses first, then the lowest.</returns>
    internal static IPAddress? ChooseIPv6(IEnumerable<string> table, string nic) =>
        (
            from line in table
            let fields = line.Split(' ', StringSplitOptions.RemoveEmptyEntries)
            where fields.Length == 6 && fields[5] == nic
            let flags = int.Parse(fields[4], NumberStyles.HexNumber, CultureInfo.InvariantCulture)
            let address = new IPAddress(Convert.FromHexString(fields[0]))
            where (flags & Unreliable) == 0 && IpAddressRules.IsUsable(address)
            orderby flags & Permanent descending, fields[0]
            select address
        ).FirstOrDefault();

    private static IEnumerable<IPAddress> Addresses(NetworkInterface nic) =>
        nic.GetIPProperties().UnicastAddresses.Select(unicast => unicast.Address);
}
