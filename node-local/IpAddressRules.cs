using System.Diagnostics.CodeAnalysis;
using System.Net;
using System.Net.Sockets;
using Cpctl.Api.Contract.Configuration;

namespace Cpctl.NodeLocal;

/// <summary>Normalizes IP addresses for comparison, and decides which ones a node may have.</summary>
public static class IpAddressRules
{
    /// <summary>
    /// IPv6 ranges that embed an IPv4 address, so that some software treats them as that address: IPv4-mapped, IPv4-compatible and
    /// IPv4-translated (RFC 4291, 2765), NAT64 (RFC 6052, 8215), 6to4 (RFC 3056) and Teredo (RFC 4380).
    /// </summary>
    private static readonly IPNetwork[] Embedding =
    [
        IPNetwork.Parse("::/96"),
        IPNetwork.Parse("::ffff:0:0:0/96"),
        IPNetwork.Parse("64:ff9b::/96"),
        IPNetwork.Parse("64:ff9b:1::/48"),
        IPNetwork.Parse("2002::/16"),
        IPNetwork.Parse("2001::/32"),
    ];

    /// <summary>
    /// Ranges at which no other machine can reach a node: 0.0.0.0/8, loopback, link-local, multicast, reserved and site-local.
    /// </summary>
    private static readonly IPNetwork[] Unusable =
    [
        IPNetwork.Parse("0.0.0.0/8"),
        IPNetwork.Parse("127.0.0.0/8"),
        IPNetwork.Parse("169.254.0.0/16"),
        IPNetwork.Parse("224.0.0.0/4"),
        IPNetwork.Parse("240.0.0.0/4"),
        IPNetwork.Parse("fe80::/10"),
        IPNetwork.Parse("fec0::/10"),
        IPNetwork.Parse("ff00::/8"),
    ];

    /// <summary>
    /// Parses like Go, and thus Kubernetes: dotted decimal or IPv6 without a zone, but not the short forms that .NET accepts.
    /// </summary>
    public static bool TryParse(string text, [NotNullWhen(true)] out IPAddress? address) => IpRange.TryParseAddress(text, out address);

    /// <summary>The canonical text of an address; null if the text is not an address.</summary>
    public static string? Normal(string text) => TryParse(text, out var address) ? address.ToString() : null;

    /// <summary>Whether a node may have the address: other machines can reach it, and it is not an IPv6 address that embeds IPv4.</summary>
    public static bool IsUsable(IPAddress address) =>
        (address.AddressFamily == AddressFamily.InterNetwork || address.ScopeId == 0)
        && !address.IsIPv4MappedToIPv6 // IPNetwork treats a mapped address as its IPv4 address.
        && !Embedding.Any(range => range.Contains(address))
        && !Unusable.Any(range => range.Contains(address));
}
