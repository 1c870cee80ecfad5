using Cpctl.Api.Contract.Resources;
using Cpctl.StaticPods.NodeObjects;

namespace Cpctl.Recovery.Schedule;

/// <summary>Decides which node makes a backup.</summary>
internal static class BackupPlacement
{
    /// <summary>
    /// Chooses among nodes with a live agent and a healthy voter. Prefers, in order: a node that has not failed since the last success; a
    /// follower, to keep load off the leader; the least recently used, to spread bundles over machines.
    /// </summary>
    /// <returns>Null when there is none.</returns>
    public static string? Choose(IEnumerable<ControlPlaneNode> nodes, EtcdClusterStatus? etcd, BackupHistory history, DateTimeOffset now)
    {
        var failed = history.Failed.Select(backup => backup.Status!.Node).ToHashSet(StringComparer.Ordinal);
        var members = (etcd?.Members ?? []).ToLookup(member => member.Name, StringComparer.Ordinal);
        return (
            from node in nodes
            where node.Spec.Role == NodeRoles.ControlPlane && node.Metadata.DeletionTimestamp is null && !AgentLiveness.IsSilent(node, now)
            let member = members[node.Metadata.Name!].FirstOrDefault()
            where member is { IsLearner: false, Healthy: true }
            orderby failed.Contains(node.Metadata.Name), member.IsLeader, history.LastUseOf(node.Metadata.Name!)
                ?? DateTimeOffset.MinValue, node.Metadata.Name
            select node.Metadata.Name
        ).FirstOrDefault();
    }
}
