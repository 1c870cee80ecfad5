using System.Globalization;
using System.Net;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.Api.Contract.Configuration;

/// <summary>Addresses of the cluster's DNS Service and of the servers that it forwards to.</summary>
public static class DnsAddresses
{
    public const int Port = 53;

    /// <summary>The index of the DNS Service's address in the service subnet: the tenth, by convention.</summary>
    public const int ServiceIndex = 10;

    /// <summary>
    /// Returns the DNS Service's address in each service subnet: the first <c>spec.kubelet.clusterDNS</c> entry within the subnet, or else
    /// the subnet's tenth address.
    /// </summary>
    public static IEnumerable<IPAddress> OfService(ControlPlaneSpec spec)
    {
        var ofKubelets = (spec.Kubelet?.Configuration?["clusterDNS"] as JsonArray ?? [])
            .Select(text => IpRange.TryParseAddress(text?.ToString() ?? "", out var address) ? address : null)
            .OfType<IPAddress>();
        foreach (var subnet in Subnets.Of(spec.Networking.ServiceSubnet))
        {
            if (IpRange.TryParse(subnet, out var range))
                yield return ofKubelets.FirstOrDefault(range.Contains) ?? range.AddressAt(ServiceIndex);
        }
    }

    /// <summary>Reads 192.0.2.1, 192.0.2.1:5353, 2001:db8::1 or [2001:db8::1]:5353; null for any other text.</summary>
    public static IPEndPoint? ParseServer(string text)
    {
        var (host, port) = text.Split("]:") switch
        {
            [['[', .. var inner], var number] when inner.Contains(':', StringComparison.Ordinal) => (inner, number),
            _ when text.Split(':') is [var address, var number] => (address, number),
            _ => (text, $"{Port}"),
        };
        return
            host.All(c => char.IsAsciiHexDigit(c) || c is '.' or ':')
            && IpRange.TryParseAddress(host, out var ip)
            && ushort.TryParse(port, NumberStyles.None, CultureInfo.InvariantCulture, out var value)
            && value > 0
            ? new IPEndPoint(ip.IsIPv4MappedToIPv6 ? ip.MapToIPv4() : ip, value)
            : null;
    }
}
