using Cpctl.Api.Contract.Configuration;

namespace Cpctl.StaticPods.Rendering;

/// <summary>Computes well-known addresses in the Service subnet, such as that of the cluster DNS.</summary>
public static class ServiceNetwork
{
    /// <summary>The address of the cluster DNS Service: by convention, the tenth address in the subnet.</summary>
    public static string ClusterDns(string serviceSubnet) => Address(serviceSubnet, DnsAddresses.ServiceIndex);

    /// <summary>The address at <paramref name="index"/> in <paramref name="subnet"/>; with dual stack, in its first range.</summary>
    /// <exception cref="FormatException">The text is not a subnet in CIDR notation.</exception>
    public static string Address(string subnet, int index) =>
        IpRange.TryParse(Subnets.Primary(subnet), out var range)
            ? range.AddressAt(index).ToString()
            : throw new FormatException($"\"{subnet}\" is not a subnet in CIDR notation");
}
