using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.Api.Contract.Text;
using Cpctl.Machines.Configuration;
using Cpctl.StaticPods.NodeObjects;
using Cpctl.StaticPods.Rendering;
using Cpctl.StaticPods.Rollouts;

namespace Cpctl.Machines.Pools;

/// <summary>
/// Decides which machines of a pool install OS updates. An update is assigned like a new machine configuration, so it needs the same
/// permission to disrupt the node, and gets the same reboot and health check. Invariants: each set of packages is verified on one node
/// first; a batch starts only when the previous one has ended; after a failure, only the failed node may retry. Pure.
/// </summary>
/// <param name="Step">The next step; Settled if no update is running and none may start.</param>
/// <param name="Drained">The nodes that stay drained, because their update is under way or has failed.</param>
/// <param name="Waiting">Which nodes have updates that may not start yet, and why, as a clause; null if there are none.</param>
internal sealed record OsUpdateRollout(BatchRolloutStep Step, IReadOnlyList<string> Drained, string? Waiting = null)
{
    /// <summary>Remembers a failed OS update, which blocks newer updates too until the machine configuration changes.</summary>
    public CanaryTracker? Trial { get; private init; }

    /// <param name="pool">The pool, with the next steps of its other rollouts.</param>
    /// <param name="members">The rollout state of each of the pool's nodes, in the order of <see cref="PoolRollouts.Nodes"/>.</param>
    /// <param name="trial">The canary tracker that remembers the pool's failed OS updates. This method fills in its nodes.</param>
    public static OsUpdateRollout Of(
        PoolRollouts pool,
        ControlPlane cluster,
        IReadOnlyList<BatchRolloutNode> members,
        CanaryTracker trial,
        DateTimeOffset now
    )
    {
        var all = pool.Nodes.Zip(members, (node, member) => new NodeOsUpdateState(node, member, pool.Machine.Configuration.Id)).ToList();
        return Next(pool, cluster, all, trial.Stop, now) with
        {
            Trial = trial with { Members = [.. all.Select(machine => machine.AsCanary)], IsWatched = _ => true },
        };
    }

    private static OsUpdateRollout Next(
        PoolRollouts pool,
        ControlPlane cluster,
        List<NodeOsUpdateState> all,
        BatchRolloutStep? stop,
        DateTimeOffset now
    )
    {
        var running = all.FindAll(machine => machine.IsUpdating);
        if (pool.Pool.Spec.Machine?.Updates is not { } policy || !policy.Installs())
            return new(new BatchRolloutStep.RolloutComplete(), Names(running));

        var failed = all.FindAll(machine => !machine.IsUpdating && machine.Failure is not null);
        var drained = Names(running.Concat(failed));
        var hold = pool.Problems.Count > 0 ? "the pool is invalid" : BatchRolloutHold.OfPause(cluster)?.Reason;
        if (failed is [var first, ..])
        {
            // Retry a failed update once it is no longer in the node's spec. Any change of the pool's machine configuration removes it.
            return
                hold is null && running.Count == 0 && failed.Find(machine => machine is { Given: null, Pending: not null }) is { } retried
                ? new(new BatchRolloutStep.Assign([retried.Name]), drained)
                : new(new BatchRolloutStep.RolloutFailed($"the update of {first.Name} failed: {first.Failure}"), drained);
        }

        if (running.Find(machine => machine.IsLost(cluster, now)) is { } lost)
            return new(new BatchRolloutStep.RolloutFailed($"{lost.Name} has not come back from its update"), drained);

        if (stop is not null)
            return new(stop, drained);

        var due = all.FindAll(machine => machine.IsDue);
        hold ??= Hold(pool, cluster, policy, all, now);
        if (due.TrueForAll(machine => machine is { Member.IsControlPlane: true, IsDraining: false }))
            hold ??= all.Find(machine => machine.IsWorkerThatChecks) is { } worker ? $"{worker.Name} has not looked for updates yet" : null;
        var next = due.Where(machine => hold is null && (running.Count == 0 || machine.IsDraining))
            .OrderByDescending(machine => machine.IsDraining)
            .ThenBy(machine => machine.Member.IsControlPlane)
            .ThenBy(machine => machine.Name, StringComparer.Ordinal)
            .ToList();
        var step = next is [{ Pending: { } packages }, ..]
            ? Plan(packages, PoolRollouts.MaxUnavailable(pool.Pool, cluster), all, next)
            : null;
        return step is BatchRolloutStep.Assign ? new(step, drained)
            : running.Count > 0 ? new(new BatchRolloutStep.RolloutWaiting($"{NameList.Of(Names(running))} installs updates"), drained)
            : new(
                new BatchRolloutStep.RolloutComplete(),
                drained,
                due.Count == 0 ? null : $"updates are pending on {NameList.Of(Names(due))}: {hold ?? step?.Reason}"
            );
    }

    /// <summary>Plans the rollout of one set of packages, among the nodes that have got it and those that need it.</summary>
    private static BatchRolloutStep Plan(string packages, int maxUnavailable, List<NodeOsUpdateState> all, List<NodeOsUpdateState> next) =>
        BatchRolloutPlanner.Next(
            packages,
            maxUnavailable,
            hold: null,
            [
                .. all.Where(machine => machine.Given == packages).Select(machine => machine.As(packages)),
                .. next.Where(machine => machine.Pending == packages).Select(machine => machine.As(null)),
            ]
        );

    /// <summary>Why no further node may begin its OS update, as a clause; null if one may.</summary>
    private static string? Hold(
        PoolRollouts pool,
        ControlPlane cluster,
        MachineUpdatesSpec policy,
        List<NodeOsUpdateState> all,
        DateTimeOffset now
    ) =>
        policy.Windows.Count > 0 && UpdateWindows.OpenUntil(policy.Windows, now) is null ? UpdateWindows.Next(policy.Windows, now)
        : AutoUpdateThrottle.UnderWay(cluster) is not null ? "the cluster is being updated"
        : pool.MachineStep is BatchRolloutStep.Assign or BatchRolloutStep.RolloutFailed || pool.Step is BatchRolloutStep.Assign
            ? "the pool's settings go first"
        : all.Find(machine => machine.IsBusy) is { } busy ? $"{busy.Name} changes, or is not Ready"
        : null;

    private static string[] Names(IEnumerable<NodeOsUpdateState> machines) => [.. machines.Select(machine => machine.Name)];

    /// <summary>One node's state in the rollout of OS updates.</summary>
    /// <param name="Configuration">The id of the pool's machine configuration.</param>
    private sealed record NodeOsUpdateState(ControlPlaneNode Node, BatchRolloutNode Member, string Configuration)
    {
        public string Name => Member.Name;

        /// <summary>The id of the set of packages that the node was told to install; null for none.</summary>
        public string? Given { get; } = MachineConfiguration.Split(MachineConfigProgress.Given(Node)).Update;

        /// <summary>The id of the node's pending OS updates; null until the node has checked with the pool's current settings.</summary>
        public string? Pending =>
            MachineConfiguration.Split(MachineConfigProgress.Given(Node)).Settings == Configuration
            && MachineConfigProgress.Phase(Node) == MachinePhases.Applied
                ? Report?.Id
                : null;

        public string? Failure => Report?.Failure ?? (Given is null ? null : MachineConfigProgress.Failure(Node));

        public bool IsUpdating => Given is not null && MachineConfigProgress.IsUnderWay(Node);

        public bool IsDraining => Node.Spec.Drain?.Reason == NodeDrain.ForUpdates;

        /// <summary>Whether the node needs an update and is healthy, so that any damage from the update would be noticed.</summary>
        public bool IsDue => Member is { IsReady: true, Answers: true } && Report?.Pending > 0 && Pending is { } id && id != Given;

        /// <summary>
        /// Whether the node delays the pool's OS updates: it is online, and is making another change or is not Ready after its own update.
        /// </summary>
        public bool IsBusy =>
            Member.Answers
            && !IsUpdating
            && (
                Member.IsOccupied
                || Node.Spec.Reboot is not null
                || MachineConfigProgress.IsUnderWay(Node)
                || (PoolKubelet.IsPending(Node) && Member.Failure is null)
                || (Given is not null && !Member.IsReady)
            );

        /// <summary>Whether this is a healthy worker that has yet to check for updates. Control-plane nodes wait for it.</summary>
        public bool IsWorkerThatChecks =>
            Member is { IsControlPlane: false, IsReady: true, Answers: true } && Pending is null && Report is { Problem: null };

        /// <summary>The node as input to <see cref="CanaryTracker"/>.</summary>
        public BatchRolloutNode AsCanary =>
            Member with
            {
                Given = IsUpdating || Failure is not null ? Configuration : null,
                Runs = null,
                Failure = Failure,
            };

        private MachineUpdatesStatus? Report => Node.Status?.Machine?.Updates;

        /// <summary>Whether the node has been silent for longer than a reboot and its health check may take.</summary>
        public bool IsLost(ControlPlane cluster, DateTimeOffset now) =>
            GoDuration.TryParse(cluster.Spec.Rollout.VerifyTimeout, out var limit)
            && now - Node.Status?.LastHeartbeat > AgentLiveness.Limit + limit;

        /// <summary>Returns the node as input to <see cref="BatchRolloutPlanner"/>. Workers go before control-plane nodes.</summary>
        public BatchRolloutNode As(string? given) =>
            new(Name, IsControlPlane: false, given, IsUpdating ? null : given, Member.IsReady, Member.Answers, Failure: null)
            {
                IsCordoned = IsDraining,
                Rank = Member.IsControlPlane && !IsDraining ? 1 : 0,
            };
    }
}
