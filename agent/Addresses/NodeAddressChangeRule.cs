using System.Net;

namespace Cpctl.Agent.Addresses;

/// <summary>
/// Decides whether a node's address has changed: the old one has been missing for a while, and the machine reaches the other members from
/// exactly one other address. A late interface or a network partition does not count. Pure.
/// </summary>
internal static class NodeAddressChangeRule
{
    /// <summary>
    /// How long the node's IP address must be missing to count as lost. The limit is longer than an interface needs to come up at boot, or
    /// a DHCP client to get its lease back.
    /// </summary>
    public static readonly TimeSpan Limit = TimeSpan.FromSeconds(20);

    /// <summary>Whether the address has been missing long enough to search for a replacement.</summary>
    public static bool IsMissing(IPAddress own, IEnumerable<IPAddress> present, TimeSpan missingFor) =>
        !present.Contains(own) && missingFor >= Limit;

    /// <param name="own">The node's recorded address.</param>
    /// <param name="present">The machine's current addresses.</param>
    /// <param name="towardsCluster">The source addresses of connections that have just reached other members.</param>
    /// <returns>The new address; null unless there is exactly one candidate.</returns>
    public static IPAddress? Successor(IPAddress own, IReadOnlyCollection<IPAddress> present, IEnumerable<IPAddress> towardsCluster) =>
        towardsCluster
            .Where(address => !IPAddress.IsLoopback(address) && address.AddressFamily == own.AddressFamily && present.Contains(address))
            .Distinct()
            .ToList()
            is [var only]
            ? only
            : null;
}
