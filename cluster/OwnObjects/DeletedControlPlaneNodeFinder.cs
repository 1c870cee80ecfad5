using Cpctl.Api.Contract.Resources;
using Cpctl.Etcd.Membership;

namespace Cpctl.Cluster.OwnObjects;

/// <summary>
/// Rebuilds, from etcd's member list, ControlPlaneNodes that were deleted along with their CRD. An agent recreates its own object, but not
/// while its machine is off. Without the object, that machine would count as removed and would leave the cluster when it boots.
/// </summary>
internal static class DeletedControlPlaneNodeFinder
{
    /// <param name="status">Lists etcd's members. A voting member's node was not removed on purpose, as removals start in etcd.</param>
    /// <param name="nodes">The ControlPlaneNodes that exist.</param>
    internal static IReadOnlyList<ControlPlaneNode> Of(ControlPlaneStatus? status, IReadOnlyList<ControlPlaneNode> nodes)
    {
        var known = nodes.Where(node => node.Spec.Role == NodeRoles.ControlPlane).ToList();
        if (known.Count == 0)
            return [];

        // During a rollout, target revisions differ. Use the oldest, as the missing node may not have been assigned the new one yet.
        var revision = known.Select(node => node.Spec.TargetRevision).Where(target => target > 0).DefaultIfEmpty().Min();
        return
        [
            .. (status?.Etcd?.Members ?? [])
                .Where(member => member is { IsLearner: false, Name: not "" and not MembershipRequests.BootstrapName, PeerURLs.Count: > 0 })
                .Select(member => new ControlPlaneNode
                {
                    Metadata = new ObjectMeta { Name = member.Name },
                    Spec = new ControlPlaneNodeSpec
                    {
                        Role = NodeRoles.ControlPlane,
                        Ip = new Uri(member.PeerURLs[0]).Host.Trim('[', ']'),
                        TargetRevision = revision,
                        Pool = status?.PooledNodes.FirstOrDefault(node => node.Name == member.Name)?.Pool,
                    },
                })
                .Where(lost => known.All(node => node.Metadata.Name != lost.Metadata.Name && node.Spec.Ip != lost.Spec.Ip)),
        ];
    }
}
