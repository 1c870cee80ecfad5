using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Links;

namespace Cpctl.Agent.PodNetwork;

/// <summary>The pod subnets and routes of one node. Each node computes them from the Node objects, without coordination.</summary>
/// <param name="Link">The interface that has the node's address.</param>
/// <param name="Family">The family of the node's address, which VXLAN uses for pods of both families.</param>
/// <param name="Mac">The MAC address of the node's VXLAN interface.</param>
/// <param name="OwnSubnets">The subnets of this node's pods, one for each family.</param>
/// <param name="ClusterSubnets">The subnets of all pods.</param>
internal sealed record PodNetworkPlan(
    NetworkLink Link,
    AddressFamily Family,
    PhysicalAddress Mac,
    IReadOnlyList<IPNetwork> OwnSubnets,
    IReadOnlyList<IPNetwork> ClusterSubnets,
    IReadOnlyList<PeerRoute> Peers
)
{
    /// <summary>
    /// The pods' MTU. It always allows for VXLAN headers: a node in another subnet may join later, and running pods keep their MTU.
    /// </summary>
    public int Mtu => Link.Mtu - (Family == AddressFamily.InterNetwork ? 50 : 70);

    /// <returns>Null if the cluster has no Node object for this machine.</returns>
    /// <exception cref="CpctlException">The node has no subnet for its pods, or no interface has its address.</exception>
    public static PodNetworkPlan? Of(
        NetworkingSpec networking,
        VxlanMode mode,
        NodeIdentity self,
        IReadOnlyList<KubeNode> nodes,
        IReadOnlyList<NetworkLink> links
    )
    {
        if (!nodes.Any(node => node.Metadata.Name == self.Name))
            return null;

        IPNetwork[] cluster = [.. Subnets.Of(networking.PodSubnet).Select(text => IPNetwork.Parse(text))];
        var owners = Owners(cluster, nodes).ToLookup(owner => owner.Node.Metadata.Name == self.Name);
        if (!owners.Contains(true))
        {
            throw new CpctlException(
                ExitCode.Failed,
                $"Node {self.Name} has no subnet for its pods",
                $"its spec.podCIDRs is empty, outside {networking.PodSubnet}, or in use by an older Node",
                "The controller manager assigns it: read the Node's events with `kubectl describe node`."
            );
        }

        var address = IPAddress.Parse(self.Ip);
        NetworkLink link = links.FirstOrDefault(one => one.Has(address))
            ?? throw new CpctlException(
                ExitCode.Failed,
                "the pod network has no interface to use",
                $"none that is up has the node's address {address}",
                "Check `ip address` on the node."
            );
        var peers = owners[false].Select(owner => RouteTo(owner.Node, owner.Subnet)).OfType<PeerRoute>();
        return new(
            link,
            address.AddressFamily,
            MacOf(self.Name),
            [.. owners[true].Select(owner => owner.Subnet)],
            cluster,
            [.. peers.Where(peer => !link.Has(peer.Node))]
        );

        PeerRoute? RouteTo(KubeNode node, IPNetwork subnet) =>
            mode == VxlanMode.CrossSubnet && AddressOf(node, subnet.BaseAddress.AddressFamily) is { } near && link.IsNeighbour(near)
                ? new PeerRoute(subnet, near, null)
            : AddressOf(node, address.AddressFamily) is { } far ? new PeerRoute(subnet, far, MacOf(node.Metadata.Name!))
            : null;
    }

    /// <summary>The first address of a node's subnet, which the host-local plugin reserves for the node itself.</summary>
    public static IPAddress GatewayOf(IPNetwork subnet)
    {
        var bytes = subnet.BaseAddress.GetAddressBytes();
        bytes[^1] |= 1;
        return new IPAddress(bytes);
    }

    /// <summary>
    /// Lists the Nodes' pod subnets. Ignores a subnet that is outside the cluster's range or overlaps that of an older Node, because a
    /// kubelet can register its Node with any subnet.
    /// </summary>
    private static IEnumerable<(KubeNode Node, IPNetwork Subnet)> Owners(IPNetwork[] cluster, IReadOnlyList<KubeNode> nodes)
    {
        var taken = new SortedSet<IPNetwork>(Comparer<IPNetwork>.Create(Compare));
        foreach (var node in nodes.OrderBy(one => one.Metadata.CreationTimestamp))
        {
            foreach (var text in node.Spec?.PodCIDRs ?? [])
            {
                if (IPNetwork.TryParse(text, out var subnet) && Array.Exists(cluster, all => Covers(all, subnet)) && taken.Add(subnet))
                    yield return (node, subnet);
            }
        }
    }

    /// <summary>Orders subnets by family and address. Overlapping ones compare equal, so a sorted set holds only disjoint ones.</summary>
    private static int Compare(IPNetwork one, IPNetwork other) =>
        Covers(one, other) || Covers(other, one) ? 0
        : one.BaseAddress.AddressFamily != other.BaseAddress.AddressFamily ? one.BaseAddress.AddressFamily - other.BaseAddress.AddressFamily
        : one.BaseAddress.GetAddressBytes().AsSpan().SequenceCompareTo(other.BaseAddress.GetAddressBytes());

    private static bool Covers(IPNetwork outer, IPNetwork inner) =>
        outer.PrefixLength <= inner.PrefixLength
        && outer.BaseAddress.AddressFamily == inner.BaseAddress.AddressFamily
        && outer.Contains(inner.BaseAddress);

    private static IPAddress? AddressOf(KubeNode node, AddressFamily family) =>
        (node.Status?.Addresses ?? [])
            .Select(one => one.Type == "InternalIP" && IpRange.TryParseAddress(one.Address, out var parsed) ? parsed : null)
            .FirstOrDefault(address => address?.AddressFamily == family);

    /// <summary>Derives a locally administered MAC address from a node's name. Agents of all releases must derive the same one.</summary>
    private static PhysicalAddress MacOf(string node) => new([0x02, .. SHA256.HashData(Encoding.UTF8.GetBytes(node)).Take(5)]);
}

/// <summary>A route to the pods of another node.</summary>
/// <param name="Node">The other node's address.</param>
/// <param name="Tunnel">The MAC address of the other node's VXLAN interface; null if packets are routed without encapsulation.</param>
internal sealed record PeerRoute(IPNetwork Subnet, IPAddress Node, PhysicalAddress? Tunnel)
{
    /// <summary>
    /// The route's next hop. In a VXLAN tunnel it only serves to look up the peer's MAC address. An IPv6 tunnel uses a link-local address,
    /// because the kernel refuses any other next hop that an existing route sends through a different interface.
    /// </summary>
    public IPAddress Gateway =>
        Tunnel is null ? Node
        : Subnet.BaseAddress.AddressFamily == AddressFamily.InterNetwork ? PodNetworkPlan.GatewayOf(Subnet)
        : new IPAddress([0xfe, 0x80, .. new byte[8], .. Tunnel.GetAddressBytes()]);
}
