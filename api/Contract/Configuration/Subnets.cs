using System.Net;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.Api.Contract.Configuration;

/// <summary>
/// Parses <c>podSubnet</c> and <c>serviceSubnet</c>. Each holds one CIDR, or one IPv4 and one IPv6 CIDR. The first CIDR determines the
/// primary IP family, which nodes use to talk to each other.
/// </summary>
public static class Subnets
{
    public static IReadOnlyList<string> Of(string subnet) => subnet.Split(',');

    public static string Primary(string subnet) => Of(subnet)[0];

    /// <summary>Returns the CIDR of a pod or service subnet setting that contains the address; null if none does.</summary>
    public static string? Containing(string subnet, IPAddress address) =>
        Of(subnet).FirstOrDefault(text => IpRange.TryParse(text, out var range) && range.Contains(address));

    /// <summary>Whether nodes, pods and services have addresses of both families.</summary>
    public static bool IsDualStack(NetworkingSpec networking) => Of(networking.PodSubnet).Count > 1;
}
