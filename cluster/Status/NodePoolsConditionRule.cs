using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.Api.Contract.Text;
using Cpctl.StaticPods.NodeObjects;
using Cpctl.StaticPods.Rendering;
using Cpctl.StaticPods.Rollouts;

namespace Cpctl.Cluster.Status;

/// <summary>
/// Decides whether node pools need a user's attention; the condition is absent if there are no pools. Each pool's own status reports its
/// progress. Node pools never degrade the control plane.
/// </summary>
/// <param name="listPools">Lists all pools; null until the cache has synced.</param>
public sealed class NodePoolsConditionRule(Func<IReadOnlyList<NodePool>?> listPools, Func<IReadOnlyList<ControlPlaneNode>> listNodes)
    : IConditionRule
{
    public ConditionResult? Decide(ControlPlane controlPlane, DateTimeOffset now)
    {
        if (listPools() is not { } pools)
            return null;
        var nodes = listNodes();
        if (DrainProgress.Blocked(nodes) is { } blocked)
            return ConditionResult.False(ConditionTypes.NodePoolsApplied, ConditionReasons.DrainBlocked, blocked);

        var members = nodes.Where(node => node.Spec.Pool is not null).ToArray();
        var failed = nodes.Where(node => node.Spec.Pool is null).Select(Failure).OfType<string>().ToArray();
        if (failed.Length == 0)
        {
            // If no node reports a failure, look for one in status.rollouts: the node that failed may have left the cluster since.
            failed =
            [
                .. from line in controlPlane.Status?.Rollouts ?? []
                where line is { Name: $"{BatchRolloutSummary.PoolPrefix}-", Phase: BatchRolloutSummary.Failed }
                select $"nodes without a pool: {line.Message}",
            ];
        }

        if (pools.Count == 0 && members.Length == 0 && failed.Length == 0)
            return null;
        var missing = members
            .Where(node => pools.All(pool => pool.Metadata.Name != node.Spec.Pool))
            .GroupBy(node => node.Spec.Pool, StringComparer.Ordinal)
            .Select(nodes =>
                $"there is no NodePool {nodes.Key}, to which {NameList.Of(nodes.Select(node => node.Metadata.Name))} should belong"
            )
            .ToArray();
        if (missing.Length > 0)
        {
            return ConditionResult.False(
                ConditionTypes.NodePoolsApplied,
                ConditionReasons.PoolMissing,
                $"{string.Join("; ", missing)}: "
                    + "nodes keep what they have until you create the pool, or choose another one with `cpctl node pool`"
            );
        }

        var stopped = pools
            .SelectMany(pool =>
                (pool.Status?.Conditions ?? [])
                    .Where(condition =>
                        condition.Reason is { } reason && PoolConditionReasons.Obstacles.Contains(reason, StringComparer.Ordinal)
                    )
                    .Select(condition => $"NodePool {pool.Metadata.Name}: {condition.Message}")
            )
            .Concat(failed)
            .ToArray();
        return stopped.Length > 0
            ? ConditionResult.False(ConditionTypes.NodePoolsApplied, ConditionReasons.PoolNotApplied, NameList.Of(stopped, "; "))
            : ConditionResult.True(
                ConditionTypes.NodePoolsApplied,
                ConditionReasons.AsExpected,
                "`kubectl get nodepools` shows how many nodes have their pool's settings"
            );
    }

    /// <summary>Describes a failed change on a node that is in no NodePool. A pool's own status covers the other nodes.</summary>
    private static string? Failure(ControlPlaneNode node) =>
        HasFailedKubelet(node)
            ? $"{node.Metadata.Name} went back to its previous kubelet, and no other node gets the new one: {node.Status!.FailureReason}"
        : MachineConfigProgress.Failure(node) is { } failure
            ? $"{node.Metadata.Name} went back to its previous machine configuration, and no other node gets the new one: {failure}"
        : null;

    private static bool HasFailedKubelet(ControlPlaneNode node) =>
        node is { Spec: { Pool: null, PoolKubelet: not null }, Status.Phase: AgentPhases.Failed or AgentPhases.FallingBack }
        && PoolKubelet.IsPending(node);
}
