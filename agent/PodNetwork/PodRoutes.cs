using Cpctl.Api.Contract;
using Cpctl.KubeClient.Runtime;
using Cpctl.NodeLocal.Links;

namespace Cpctl.Agent.PodNetwork;

/// <summary>Writes routes, and the VXLAN interface with its peers, to the kernel.</summary>
internal sealed class PodRoutes : IPodRoutes
{
    /// <summary>The VXLAN interface's name. Preflight configures NetworkManager to ignore interfaces named "cni*".</summary>
    public const string Interface = "cni-cpctl";

    /// <summary>The peer routes that this process has written. The kernel's route list does not show a tunnel's remote address.</summary>
    private HashSet<PeerRoute> _written = [];

    public void Remove()
    {
        foreach (var route in KernelRoute.List())
            route.Remove();
        VxlanLink.Remove(Interface);
    }

    public void Apply(PodNetworkPlan plan)
    {
        // Keep the VXLAN interface only while a peer needs it, because its UDP port accepts packets from anybody.
        var tunnel = plan.Peers.Any(peer => peer.Tunnel is not null) ? EnsureTunnel(plan) : (int?)null;
        var present = KernelRoute.List().ToHashSet();
        HashSet<PeerRoute> written = [];
        foreach (var peer in plan.Peers)
        {
            try
            {
                var route = new KernelRoute(peer.Subnet, peer.Gateway, peer.Tunnel is null ? plan.Link.Index : tunnel!.Value);
                if (!present.Contains(route) || !_written.Contains(peer))
                {
                    if (peer.Tunnel is { } mac)
                        VxlanLink.AddPeer(route.Link, route.Gateway, mac, peer.Node);
                    route.Add();
                }

                written.Add(peer);
            }
            catch (CpctlException e)
            {
                TrackedWorkAttempt.Fail(e);
            }
        }

        _written = written;
        foreach (var stale in present.ExceptBy(plan.Peers.Select(peer => peer.Subnet), route => route.Destination))
            stale.Remove();
        if (tunnel is null)
            VxlanLink.Remove(Interface);
    }

    /// <summary>
    /// Returns the index of the VXLAN interface. It has the node's own address in each pod subnet, so that pods answer the node through
    /// the tunnel.
    /// </summary>
    private static int EnsureTunnel(PodNetworkPlan plan)
    {
        var addresses = plan.OwnSubnets.Select(PodNetworkPlan.GatewayOf).ToList();
        return
            NetworkLink.All.FirstOrDefault(link => link.Name == Interface) is { } found
            && found.Mtu == plan.Mtu
            && found.Mac.Equals(plan.Mac)
            && addresses.TrueForAll(found.Has)
            ? found.Index
            : VxlanLink.Create(Interface, plan.Mac, plan.Mtu, plan.Family, addresses);
    }
}
