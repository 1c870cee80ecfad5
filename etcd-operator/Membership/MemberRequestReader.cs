using Cpctl.Api.Contract.Resources;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Observation;

namespace Cpctl.Etcd.Membership;

/// <summary>Reads the nodes' requests to join or leave etcd from their ControlPlaneNode objects.</summary>
internal static class MemberRequestReader
{
    internal static MembershipRequests Read(IEnumerable<ControlPlaneNode> nodes, ClusterView view)
    {
        var controlPlane = ControlPlaneNodesOf(nodes);
        return new MembershipRequests([.. controlPlane.Select(ToRequest)], BootstrapMayGo(controlPlane, view));
    }

    internal static List<ControlPlaneNode> ControlPlaneNodesOf(IEnumerable<ControlPlaneNode> nodes) =>
        [.. nodes.Where(n => string.Equals(n.Spec.Role, NodeRoles.ControlPlane, StringComparison.Ordinal) && n.Spec.Ip.Length > 0)];

    private static JoinOrLeaveRequest ToRequest(ControlPlaneNode node)
    {
        var etcd = node.Status?.Etcd;
        return new JoinOrLeaveRequest(
            node.Metadata.Name!,
            EtcdUrls.Peer(node),
            etcd?.WantsToJoin ?? false,
            node.Spec.Leave == true || etcd?.WantsToLeave == true,
            MemberId.TryParse(etcd?.MemberId, out var id) ? id : null
        )
        {
            HasUnconfirmedAddress = node.Status?.Address is { Length: > 0 } address && address != node.Spec.Ip,
            ReceivedBytes = etcd?.ReceivedBytes,
            StillServes = node.Spec.Leave == true && etcd?.WantsToLeave != true,
        };
    }

    /// <summary>
    /// Whether the temporary etcd member of the first install can be removed. The first API server uses it until its node runs a
    /// control-plane revision successfully, and uses the node's own member after that.
    /// </summary>
    private static bool BootstrapMayGo(List<ControlPlaneNode> nodes, ClusterView view)
    {
        var bootstrap = view.Voters.FirstOrDefault(MemberRemovalPlanner.IsBootstrap);
        if (bootstrap is null)
            return false;

        var hosts = bootstrap.Info.PeerUrls.Select(u => new Uri(u).Host).ToHashSet(StringComparer.OrdinalIgnoreCase);
        var host = nodes.Find(n => hosts.Contains(new Uri(EtcdUrls.Peer(n.Spec.Ip)).Host));
        return host?.Status?.CurrentRevision is not null && view.FindByPeerUrl(EtcdUrls.Peer(host)) is { IsVoter: true, IsHealthy: true };
    }
}
