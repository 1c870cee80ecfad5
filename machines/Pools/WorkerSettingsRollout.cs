using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.StaticPods.NodeObjects;
using Cpctl.StaticPods.Rendering;
using Cpctl.StaticPods.Rollouts;

namespace Cpctl.Machines.Pools;

/// <summary>
/// Rolls the ControlPlane's <see cref="WorkerSettings"/> out to workers once the control plane has finished. A single worker goes first as
/// a canary. The others follow in batches, limited by each pool's maxUnavailable. Pure.
/// </summary>
/// <param name="Settings">The text of the desired settings; null while the agent's image is unknown.</param>
/// <param name="Members">Every worker that is not leaving.</param>
public sealed record WorkerSettingsRollout(string? Settings, IReadOnlyList<BatchRolloutNode> Members, BatchRolloutStep Step)
{
    /// <summary>Tracks the workers that try new worker settings first (canaries); null while the settings are unknown.</summary>
    internal CanaryTracker? Trial { get; private init; }

    /// <summary>Names the workers that do not run the cluster's current worker settings, or have not reported that they do.</summary>
    public IReadOnlyList<string> Behind
    {
        get
        {
            var wanted = WorkerSettings.IdOf(Settings);
            return [.. Members.Where(node => wanted is null || !node.Has(wanted)).Select(node => node.Name).Order(StringComparer.Ordinal)];
        }
    }

    /// <param name="cluster">The ControlPlane, with its spec already resolved by <c>EffectiveSpec</c>.</param>
    public static WorkerSettingsRollout Of(
        ControlPlane cluster,
        IReadOnlyList<NodePool> pools,
        IReadOnlyList<ControlPlaneNode> nodes,
        IReadOnlyList<KubeNode> kubeNodes,
        DateTimeOffset now
    )
    {
        var settings = (cluster.Spec.Images.Cpctl ?? cluster.Status?.CpctlImage) is { } image
            ? WorkerSettings.Write(cluster.Spec, image)
            : null;
        var wanted = WorkerSettings.IdOf(settings);

        // In a cluster without a network plugin no Node can be Ready, so a Node that lacks only the plugin counts as healthy. Check the
        // control-plane Nodes separately, because they lose the plugin before the workers when spec.podNetwork is removed.
        var controlPlane = nodes.Where(node => node.Spec.Role == NodeRoles.ControlPlane).Select(node => node.Metadata.Name);
        var isBare =
            KubeNode.HaveNoNetworkPlugin(kubeNodes)
            || KubeNode.HaveNoNetworkPlugin([.. kubeNodes.IntersectBy(controlPlane, node => node.Metadata.Name, StringComparer.Ordinal)]);
        var ready = kubeNodes
            .Where(node => node.IsReady() || (isBare && node.LacksNetworkPlugin()))
            .Select(node => node.Metadata.Name)
            .ToHashSet(StringComparer.Ordinal);
        var workers = (
            from node in nodes
            where node.Spec is { Role: NodeRoles.Worker, Leave: not true }
            let member = Member(node, wanted, ready.Contains(node.Metadata.Name), now)
            select (Node: node, node.Spec.Pool, Member: AfterRetry(member, node, cluster))
        ).ToArray();
        BatchRolloutNode[] members = [.. workers.Select(worker => worker.Member)];
        if (wanted is null)
            return new(null, members, new BatchRolloutStep.RolloutWaiting("the image of cpctl is not known yet"));

        var isProved = members.Any(node => node.Has(wanted));
        var trial = CanaryTracker.OfSettings(
            BatchRolloutSummary.Workers,
            wanted,
            [.. workers.Select(worker => worker.Node)],
            nodes,
            cluster,
            now
        ) with
        {
            Members = members,

            // A joining worker, which reports no settings yet, is not a canary: it gets the settings without waiting for its turn.
            IsWatched = node => !isProved && node.Status?.WorkerSettingsId is not null,
        };
        var step = BatchRolloutPlanner.Next(wanted, members.Length, trial.Stop ?? Hold(cluster, nodes, now), members);
        if (step is not BatchRolloutStep.Assign || !members.Any(node => node.Has(wanted) && node.IsReady))
            return new(settings, members, step) { Trial = trial };

        var steps = workers
            .GroupBy(worker => worker.Pool, worker => worker.Member, StringComparer.Ordinal)
            .OrderBy(pool => pool.Key, StringComparer.Ordinal)
            .Select(pool => BatchRolloutPlanner.Next(wanted, Limit(pool.Key, pool.Count()), null, [.. pool]))
            .ToArray();
        string[] next = [.. steps.OfType<BatchRolloutStep.Assign>().SelectMany(give => give.Nodes)];
        return new(
            settings,
            members,
            next.Length > 0 ? new BatchRolloutStep.Assign(next) : steps.First(one => one is not BatchRolloutStep.RolloutComplete)
        )
        {
            Trial = trial,
        };

        int Limit(string? name, int count) =>
            pools.FirstOrDefault(pool => pool.Metadata.Name == name)?.Spec.MaxUnavailable
            ?? BatchRolloutPlanner.BatchOf(cluster.Spec.Rollout, count);
    }

    /// <summary>Whether the worker is applying settings from the ControlPlane.</summary>
    internal static bool IsChanging(ControlPlaneNode node) =>
        Given(node) != node.Status?.WorkerSettingsId && PoolRollouts.FailureOf(node) is null;

    /// <summary>Skips a failed, offline worker once the user has asked for a retry (<see cref="RolloutRetry.SkipIfOff"/>).</summary>
    internal static BatchRolloutNode AfterRetry(BatchRolloutNode member, ControlPlaneNode node, ControlPlane cluster) =>
        node.Spec.Role == NodeRoles.Worker && PoolRollouts.FailureOf(node) is not null
            ? RolloutRetry.SkipIfOff(member, node, cluster)
            : member;

    internal BatchRolloutSummary Line(ControlPlane cluster) =>
        BatchRolloutTracker.Line(
            BatchRolloutSummary.Workers,
            cluster,
            Step,
            Members.Count - Behind.Count,
            Members.Count,
            Members.Where(node => node.Given != node.Runs && node.Failure is null).Select(node => node.Name)
        );

    private static string? Given(ControlPlaneNode node) =>
        WorkerSettings.IdOf(node.Spec.WorkerSettings) ?? node.Status?.PendingWorkerSettingsId ?? node.Status?.WorkerSettingsId;

    private static BatchRolloutNode Member(ControlPlaneNode node, string? wanted, bool isReady, DateTimeOffset now)
    {
        var answers = !AgentLiveness.IsSilent(node, now);

        // A worker that reports no settings (it is joining, or has an older agent) gets the verified settings without waiting for its turn.
        var isUnpaced = Given(node) is null;
        var given = isUnpaced && answers ? wanted : Given(node);

        // Until the agent has received corrected settings, the failure that it reports belongs to the old settings.
        var failure = isUnpaced || node.Status?.PendingWorkerSettingsId == given ? PoolRollouts.FailureOf(node) : null;
        return new(node.Metadata.Name!, IsControlPlane: false, given, node.Status?.WorkerSettingsId, isReady && answers, answers, failure)
        {
            IsOccupied =
                answers
                && (
                    node.Spec.Reboot is not null
                    || MachinePhases.IsChanging(MachineConfigProgress.Phase(node))
                    || (PoolKubelet.IsPending(node) && PoolRollouts.FailureOf(node) is null)
                ),
        };
    }

    private static BatchRolloutStep? Hold(ControlPlane cluster, IReadOnlyList<ControlPlaneNode> nodes, DateTimeOffset now) =>
        BatchRolloutHold.OfSpec(cluster)
        ?? (
            !HasControlPlaneFinished(cluster, nodes, now) ? new BatchRolloutStep.RolloutWaiting("workers change after the control plane")
            : AutoUpdateThrottle.ForWorkers(cluster, now) is { } update ? new BatchRolloutStep.RolloutWaiting(update)
            : null
        );

    /// <summary>
    /// Whether the control plane has finished rolling out the current spec: a node has verified it, and every control-plane node has
    /// committed the latest revision. Nodes that are joining, leaving, unreachable or blocked are not waited for.
    /// </summary>
    private static bool HasControlPlaneFinished(ControlPlane cluster, IReadOnlyList<ControlPlaneNode> nodes, DateTimeOffset now) =>
        cluster.Status is { } status
        && status.ProvenGeneration == cluster.Metadata.Generation
        && status.Version == cluster.Spec.Version
        && RolloutNodeList
            .Read(nodes, cluster, now)
            .All(node => node.IsNew || !node.Reachable || node.IsHeldUp || node.IsLeaving || node.LastGood == status.LatestRevision);
}
