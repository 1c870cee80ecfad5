using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.StaticPods.NodeObjects;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.Machines.Pools;

/// <summary>
/// Decides which nodes are drained. Invariants: at most one control-plane node at a time, and no more workers than their pool allows; a
/// node stays cordoned until the change that it was drained for is complete. Pure.
/// </summary>
internal static class DrainPlan
{
    public const string ForReboot = "a reboot";

    /// <param name="nodes">All nodes of the cluster.</param>
    /// <param name="reasons">Why a node needs a drain now, by node name.</param>
    /// <param name="maxUnavailable">Maps a pool's name (null for no pool) to how many of its workers may be drained at once.</param>
    /// <param name="now">The operator's clock.</param>
    public static IEnumerable<NodeChange> Next(
        IReadOnlyList<ControlPlaneNode> nodes,
        IReadOnlyDictionary<string, string> reasons,
        Func<string?, int> maxUnavailable,
        DateTimeOffset now
    )
    {
        foreach (var group in nodes.GroupBy(node => (node.Spec.Role, Pool: node.Spec.Role == NodeRoles.Worker ? node.Spec.Pool : null)))
        {
            var drained = group.Where(node => node.Spec.Drain is not null && !IsGoingDown(node, now));
            foreach (var node in drained.Where(node => !reasons.ContainsKey(node.Metadata.Name!) && !IsChanging(node)))
                yield return new NodeChange.EndDrain(node);

            // Skip unresponsive nodes: pods on a machine that is off never terminate, so its drain would block the others.
            var waiting = group
                .Where(node => node.Spec.Drain is null && reasons.ContainsKey(node.Metadata.Name!) && !AgentLiveness.IsSilent(node, now))
                .OrderBy(node => node.Metadata.Name, StringComparer.Ordinal);
            var limit = group.Key.Role == NodeRoles.Worker ? maxUnavailable(group.Key.Pool) : 1;
            foreach (var node in waiting.Take(limit - group.Count(node => node.Spec.Drain is not null || IsGoingDown(node, now))))
                yield return new NodeChange.BeginDrain(node, new NodeDrain { Reason = reasons[node.Metadata.Name!], Since = now });
        }
    }

    /// <summary>Why a node must be drained before it gets another kubelet; null when it need not.</summary>
    /// <param name="policy">The drain policy of the node's pool.</param>
    /// <param name="node">The Node, which reports the running kubelet's version.</param>
    /// <param name="next">The next kubelet's version; null when cpctl does not manage it.</param>
    public static string? ForKubelet(DrainSpec policy, KubeNode? node, ReleaseVersion? next) =>
        next is not null
        && ReleaseVersion.TryParse(node?.Status?.NodeInfo?.KubeletVersion) is { } present
        && policy.KubeletUpgrades switch
        {
            DrainSpec.Always => present != next,
            DrainSpec.Minor => present.Minor != next.Minor,
            _ => false,
        }
            ? $"kubelet v{next}"
            : null;

    /// <summary>
    /// Why a node must be drained before it switches from a kubelet extracted from an image to the kubelet installed on the machine, whose
    /// version is unknown; null when it need not.
    /// </summary>
    public static string? ForOwnKubelet(DrainSpec policy) =>
        policy.KubeletUpgrades is DrainSpec.Always or DrainSpec.Minor ? "the machine's own kubelet" : null;

    /// <summary>
    /// Whether the node is shutting down. Such a node counts as unavailable, whoever requested the shutdown and even if the shutdown is
    /// later cancelled, because the node's etcd member looks healthy until the last moment.
    /// </summary>
    private static bool IsGoingDown(ControlPlaneNode node, DateTimeOffset now) =>
        AgentPhases.IsShuttingDown(node.Status?.Phase) && !AgentLiveness.IsSilent(node, now);

    private static bool IsChanging(ControlPlaneNode node) =>
        node.Spec.Drain?.State == NodeDrain.Done && (MachineConfigProgress.IsUnderWay(node) || IsKubeletChanging(node));

    /// <summary>
    /// Whether the node must stay drained for a pending change of its kubelet. A failed change also keeps the node drained, because the
    /// change may be retried, unless the node was drained for a reboot.
    /// </summary>
    private static bool IsKubeletChanging(ControlPlaneNode node) =>
        PoolKubelet.IsPending(node) && node is not { Spec.Drain.Reason: ForReboot, Status.Phase: AgentPhases.Failed };
}
