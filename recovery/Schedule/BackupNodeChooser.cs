using Cpctl.Api.Contract.Resources;
using Cpctl.StaticPods.NodeObjects;

namespace Cpctl.Recovery.Schedule;

/// <summary>Decides which node makes a backup.</summary>
internal static class BackupNodeChooser
{
    /// <summary>
    /// Chooses the node for the next backup, among those with a live agent and a healthy etcd voter. It prefers, in this order: a node on
    /// which no backup has failed since the last success; the continuous backup's writer, whose segments need the bundle beside them; an
    /// etcd follower, to keep load off the etcd leader; and the least recently used node, to spread backups over machines.
    /// </summary>
    /// <returns>The node's name; null if no node is eligible.</returns>
    public static string? Choose(
        IEnumerable<ControlPlaneNode> nodes,
        EtcdClusterStatus? etcd,
        BackupHistory history,
        DateTimeOffset now,
        string? writer = null
    )
    {
        var failed = history.Failed.Select(backup => backup.Status!.Node).ToHashSet(StringComparer.Ordinal);
        var members = (etcd?.Members ?? []).ToLookup(member => member.Name, StringComparer.Ordinal);
        return (
            from node in nodes
            where node.Spec.Role == NodeRoles.ControlPlane && node.Metadata.DeletionTimestamp is null && !AgentLiveness.IsSilent(node, now)
            let member = members[node.Metadata.Name!].FirstOrDefault()
            where member is { IsLearner: false, Healthy: true }
            orderby failed.Contains(node.Metadata.Name), node.Metadata.Name != writer, member.IsLeader, history.LastUseOf(
                node.Metadata.Name!
            ) ?? DateTimeOffset.MinValue, node.Metadata.Name
            select node.Metadata.Name
        ).FirstOrDefault();
    }
}
