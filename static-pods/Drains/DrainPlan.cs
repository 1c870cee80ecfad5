using Cpctl.Api.Contract.Resources;
using Cpctl.StaticPods.Agent.Reporting;
using Cpctl.StaticPods.Machines;
using Cpctl.StaticPods.NodePools;
using Cpctl.StaticPods.Nodes;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.StaticPods.Drains;

/// <summary>
/// Which nodes are drained. Holds always: one control-plane node at a time, and no more workers of a pool than it allows; a node stays
/// cordoned until it has finished what it was drained for. Pure.
/// </summary>
internal static class DrainPlan
{
    public const string ForReboot = "a reboot";

    /// <param name="nodes">All there are.</param>
    /// <param name="reasons">Why nodes need a drain now, by name.</param>
    /// <param name="maxUnavailable">Of a pool, or of null for nodes without one.</param>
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

            // Pods of a machine that is off never end: it would hold the others up.
            var waiting = group
                .Where(node => node.Spec.Drain is null && reasons.ContainsKey(node.Metadata.Name!) && !AgentLiveness.IsSilent(node, now))
                .OrderBy(node => node.Metadata.Name, StringComparer.Ordinal);
            var limit = group.Key.Role == NodeRoles.Worker ? maxUnavailable(group.Key.Pool) : 1;
            foreach (var node in waiting.Take(limit - group.Count(node => node.Spec.Drain is not null || IsGoingDown(node, now))))
                yield return new NodeChange.BeginDrain(node, new NodeDrain { Reason = reasons[node.Metadata.Name!], Since = now });
        }
    }

    /// <summary>Why a node must be drained before it gets another kubelet; null when it need not.</summary>
    /// <param name="policy">Of its pool.</param>
    /// <param name="node">Says which kubelet runs.</param>
    /// <param name="next">Null when cpctl does not choose it.</param>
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
    /// Whoever asked for that, and even if the request is withdrawn: its etcd member looks healthy until the last moment.
    /// </summary>
    private static bool IsGoingDown(ControlPlaneNode node, DateTimeOffset now) =>
        AgentPhases.IsShuttingDown(node.Status?.Phase) && !AgentLiveness.IsSilent(node, now);

    private static bool IsChanging(ControlPlaneNode node) =>
        node.Spec.Drain?.State == NodeDrain.Done && (MachineProgress.IsUnderWay(node) || IsKubeletChanging(node));

    /// <summary>
    /// A node that was drained for a kubelet that failed stays so for the next attempt. Not one that was drained to reboot.
    /// </summary>
    private static bool IsKubeletChanging(ControlPlaneNode node) =>
        PoolKubelet.IdOf(node.Spec.PoolKubelet) != node.Status?.PoolKubeletId
        && node is not { Spec.Drain.Reason: ForReboot, Status.Phase: AgentPhases.Failed };
}
