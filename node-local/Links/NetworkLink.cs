using System.Net;
using System.Net.NetworkInformation;
using Cpctl.Api.Contract.Configuration;

namespace Cpctl.NodeLocal.Links;

/// <param name="Name">The interface's name, as in `ip link`.</param>
/// <param name="Index">The kernel's interface index.</param>
/// <param name="Addresses">The interface's IP addresses, each with its prefix length.</param>
public sealed record NetworkLink(string Name, int Index, PhysicalAddress Mac, IReadOnlyList<(IPAddress Address, int Prefix)> Addresses)
{
    /// <summary>The interfaces that are up, except loopback.</summary>
    public static IReadOnlyList<NetworkLink> All =>
        [
            .. NetworkInterface
                .GetAllNetworkInterfaces()
                .Where(nic =>
                    nic.NetworkInterfaceType != NetworkInterfaceType.Loopback
                    && nic.OperationalStatus is OperationalStatus.Up or OperationalStatus.Unknown
                )
                .Select(nic => (nic, properties: nic.GetIPProperties()))
                .Select(found => new NetworkLink(
                    found.nic.Name,
                    found.properties.GetIPv4Properties().Index,
                    found.nic.GetPhysicalAddress(),
                    [.. found.properties.UnicastAddresses.Select(unicast => (unicast.Address, unicast.PrefixLength))]
                )
                {
                    Mtu = found.properties.GetIPv4Properties().Mtu,
                }),
        ];

    public int Mtu { get; init; }

    public bool Has(IPAddress address) => Addresses.Any(own => own.Address.Equals(address));

    /// <summary>Whether the address is in one of the interface's subnets, so that it is reached without a router.</summary>
    public bool IsNeighbour(IPAddress address) => Networks.Any(network => network.Contains(address));

    /// <summary>Finds the interface for a virtual IP, which must be in one of the interface's subnets.</summary>
    /// <param name="address">The virtual IP. Refused if the machine already has it, except as a /32 or /128, as cpctl adds it.</param>
    /// <param name="name">The configured interface; null for any.</param>
    /// <param name="links">This machine's interfaces.</param>
    /// <returns>The interface, or why there is none.</returns>
    public static (NetworkLink? Link, string? Problem) Choose(IPAddress address, string? name, IReadOnlyList<NetworkLink> links)
    {
        if (links.FirstOrDefault(link => link.Addresses.Any(own => own.Address.Equals(address) && !IsHostAddress(own))) is { } taken)
            return (null, $"this machine already has the address {address} on {taken.Name}, from another program or its configuration");

        var allowed = links.Where(link => name is null || link.Name == name).ToList();
        if (name is not null && allowed.Count == 0)
            return (null, $"this machine has no interface {name} that is up; it has {string.Join(", ", links.Select(link => link.Name))}");
        if (allowed.Find(link => link.IsNeighbour(address)) is { } found)
            return (found, null);

        var networks = allowed.SelectMany(link => link.Networks.Select(network => $"{network.Normalised()} ({link.Name})"));
        return (null, $"{address} is outside this machine's networks: {string.Join(", ", networks)}");
    }

    private IEnumerable<IpRange> Networks =>
        Addresses
            .Where(own => !IsHostAddress(own))
            .Select(own => IpRange.TryParse($"{own.Address}/{own.Prefix}", out var range) ? range : null)
            .OfType<IpRange>();

    /// <summary>Whether the address has a /32 or /128 prefix, which is how cpctl adds a virtual IP to an interface.</summary>
    private static bool IsHostAddress((IPAddress Address, int Prefix) own) => own.Prefix == own.Address.GetAddressBytes().Length * 8;
}
