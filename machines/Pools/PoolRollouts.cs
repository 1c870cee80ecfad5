using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.Machines.Configuration;
using Cpctl.StaticPods.NodeObjects;
using Cpctl.StaticPods.Rendering;
using Cpctl.StaticPods.Rollouts;
using Cpctl.StaticPods.Validation;

namespace Cpctl.Machines.Pools;

/// <summary>One pool and its nodes, with the next steps for their kubelets and machines. Pure.</summary>
/// <param name="Pool">The NodePool object.</param>
/// <param name="Nodes">The nodes that name the pool and are not leaving the cluster.</param>
/// <param name="Problems">Why the pool is invalid; empty when it is valid.</param>
/// <param name="Step">The next step for the kubelets; a wait if the pool is invalid.</param>
/// <param name="Kubelet">The desired value of ControlPlaneNode.spec.poolKubelet; null for none.</param>
/// <param name="Machine">The desired machine configuration.</param>
public sealed record PoolRollouts(
    NodePool Pool,
    IReadOnlyList<ControlPlaneNode> Nodes,
    IReadOnlyList<ConfigProblem> Problems,
    BatchRolloutStep Step,
    string? Kubelet,
    PoolMachineConfig Machine,
    BatchRolloutStep MachineStep
)
{
    /// <summary>How long a worker counts as new: long enough to get its machine configuration, then its kubelet settings.</summary>
    private static readonly TimeSpan NewFor = TimeSpan.FromMinutes(5);

    /// <summary>
    /// A pseudo-pool for the nodes without a pool, so that their kubelets are upgraded by the same rules as those of a real pool.
    /// </summary>
    public static NodePool Unpooled { get; } = new();

    /// <summary>
    /// Whether a machine configuration is being rolled out in the pool. Kubelet changes wait meanwhile, because their settings may name a
    /// file that the machines are about to get.
    /// </summary>
    public bool AreMachinesChanging => MachineStep is BatchRolloutStep.Assign || Nodes.Any(MachineConfigProgress.IsUnderWay);

    /// <summary>The rollout of the pool's labels and taints; null for <see cref="Unpooled"/>.</summary>
    internal LabelRollout? Marks { get; private init; }

    /// <summary>The canary trackers of the pool's rollouts, each with the rollout's next step.</summary>
    internal IReadOnlyList<(CanaryTracker? Trial, BatchRolloutStep? Step)> Trials { get; private init; } = [];

    internal OsUpdateRollout Updates { get; private init; } = new(new BatchRolloutStep.RolloutComplete(), []);

    /// <summary>
    /// The next step of the pool's first unfinished rollout, in the order machine configuration, kubelet, labels and taints, updates; null
    /// if all are complete.
    /// </summary>
    internal BatchRolloutStep? OpenStep =>
        Array.Find([MachineStep, Step, Marks?.Step, Updates.Step], step => step is not (null or BatchRolloutStep.RolloutComplete));

    /// <summary>Whether the nodes without a pool (<see cref="Unpooled"/>) have any settings to assign or remove.</summary>
    public static bool IsUnpooledManaged(ControlPlane cluster, IEnumerable<ControlPlaneNode> nodes) =>
        cluster.Spec.Kubelet?.Source is { Type: not KubeletSourceSpec.NoneType }
        || nodes.Any(node =>
            node.Spec.Pool is null
            && (
                (PoolKubelet.Given(node) ?? node.Status?.PoolKubeletId) is not null
                || MachineConfigProgress.Given(node) != AssignedMachineConfig.NoneId
                || KubeletSourceSelector.Staged(null, cluster, [node]) is not null
            )
        );

    public static PoolRollouts Of(
        NodePool pool,
        ControlPlane cluster,
        IReadOnlyList<ControlPlaneNode> all,
        IReadOnlyList<KubeNode> kubeNodes,
        IReadOnlyDictionary<string, Secret> secrets,
        DateTimeOffset now
    )
    {
        ControlPlaneNode[] nodes = [.. all.Where(node => node.Spec.Pool == pool.Metadata.Name && node.Spec.Leave != true)];
        var names = nodes.Select(node => node.Metadata.Name).ToHashSet(StringComparer.Ordinal);
        var problems = NodePoolValidator.Of(
            pool.Spec,
            cluster.Spec,
            NodeKubeletInfo.Of([.. kubeNodes.Where(node => names.Contains(node.Metadata.Name))], []),
            secrets
        );
        var kubelet = PoolKubelet.Write(KubeletSourceSelector.Resolve(pool.Spec.Kubelet, cluster.Spec));
        var staged = KubeletSourceSelector.Staged(pool.Spec.Kubelet, cluster, nodes);
        var machine = PoolMachineConfig.Of(pool, cluster, secrets, staged);
        var (image, package) = (PoolKubelet.Read(kubelet)?.Program?.Image, machine.Configuration.KubeletPackage);
        var members = Members(nodes, kubeNodes, now);
        BatchRolloutNode[] machines = [.. nodes.Zip(members, PoolMachineConfig.Member)];

        // When a pool switches from a kubelet image to the kubelet package, a node keeps the image until it has installed the new package,
        // because the package that it had before may be years old.
        var kubelets = members
            .Select((member, i) => WorkerSettingsRollout.AfterRetry(member, nodes[i], cluster))
            .Where((_, i) => package is null || !RunsImage(nodes[i]) || machines[i].Has(machine.Configuration.Id));

        // Nodes that have left a pool must revert that pool's kubelet settings. Skip nodes that have none, so they can't delay the others.
        if (pool == Unpooled && kubelet is null)
            kubelets = kubelets.Where(node => !node.Has(null));

        var changesImage = nodes.Any(node => PoolKubelet.Read(node.Spec.PoolKubelet)?.Program?.Image != image);
        var changesPackage = nodes.Any(node =>
            (node.Spec.PoolMachine is { } assigned ? MachineConfiguration.Read(assigned) : null) is var given
            && (given?.KubeletPackage != package || given?.StagedKubelet != staged)
        );
        var name = BatchRolloutSummary.PoolPrefix + (pool.Metadata.Name ?? "-");
        var (kubeletTrial, machineTrial) = (
            Trial("kubelet", PoolKubelet.IdOf(kubelet), [.. kubelets], IsApplyingRevision) with
            {
                RetriesOnReturn = true,
            },
            Trial("machine", machine.Configuration.Id, machines, _ => true)
        );
        var view = new PoolRollouts(
            pool,
            nodes,
            problems,
            Next(kubeletTrial, KubeletSourceSpec.ImageType, changesImage),
            kubelet,
            machine,
            Next(machineTrial, KubeletSourceSpec.PackageType, changesPackage)
        )
        {
            Marks = pool == Unpooled ? null : LabelRollout.Of($"{name}/labels", pool.Spec, cluster, nodes, kubeNodes, now),
        };
        var updateTrial = CanaryTracker.OfSettings($"{name}/updates", machine.Configuration.Id, nodes, all, cluster, now);
        var updates = OsUpdateRollout.Of(view, cluster, members, updateTrial, now);
        return view with
        {
            Updates = updates,
            Trials =
            [
                (machineTrial, view.MachineStep),
                (kubeletTrial, view.Step),
                (view.Marks?.Trial, null),
                (updates.Trial, updates.Step),
            ],
        };

        // Builds a rollout's canary tracker. Workers come and go, so an offline one is a failure only until a node verifies the settings.
        CanaryTracker Trial(string part, string? wanted, BatchRolloutNode[] of, Func<ControlPlaneNode, bool> watchesControlPlane)
        {
            var isProved = of.Any(node => node.Has(wanted));
            return CanaryTracker.OfSettings($"{name}/{part}", wanted, nodes, all, cluster, now) with
            {
                Members = of,
                IsWatched = node => node.Spec.Role == NodeRoles.Worker ? !isProved : watchesControlPlane(node),
            };
        }

        // All control-plane nodes are assigned new kubelet settings at once, so only the node that is now applying a revision is a canary.
        static bool IsApplyingRevision(ControlPlaneNode node) =>
            node.Status?.CurrentRevision is { } runs && runs != node.Spec.TargetRevision;

        // Plans the next step for the kubelet settings (which carry a kubelet image) or the machine configuration (which carries a kubelet
        // package or staged binary). A new kubelet binary is chosen from the cluster's spec, so it waits until that spec is valid.
        BatchRolloutStep Next(CanaryTracker trial, string source, bool changesProgram)
        {
            BatchRolloutNode[] of = [.. trial.Members];
            var isSource = KubeletSourceSelector.Of(pool.Spec.Kubelet, cluster.Spec)?.Type == source;
            var hold = trial.Stop ?? (changesProgram ? BatchRolloutHold.OfSpec(cluster) : BatchRolloutHold.OfPause(cluster));
            var isStaged = staged is not null && changesProgram && source == KubeletSourceSpec.PackageType;
            var delay = KubeletSourceSelector.Delay(pool.Spec.Kubelet, cluster.Spec, cluster.Status?.Version, isStaged);
            if ((isSource || isStaged) && delay is not null)
                hold ??= new BatchRolloutStep.RolloutWaiting(delay);

            return problems.Count > 0 ? new BatchRolloutStep.RolloutWaiting("its nodes keep what they have")
                : nodes.Length == 0 && trial.Stop is { } stop ? stop
                : !isSource || AutoUpdateThrottle.UnderWay(cluster) is null ? Plan(of)
                : DuringUpdate(Plan, of, AutoUpdateThrottle.ForKubelets(cluster, kubeNodes, now));

            BatchRolloutStep Plan(BatchRolloutNode[] some) => BatchRolloutPlanner.Next(trial.Id, MaxUnavailable(pool, cluster), hold, some);
        }
    }

    /// <summary>How many workers of a pool, or of <see cref="Unpooled"/>, may change or be drained at a time.</summary>
    internal static int MaxUnavailable(NodePool pool, ControlPlane cluster) =>
        pool == Unpooled ? cluster.Spec.Rollout.MaxUnavailable ?? 1 : pool.Spec.MaxUnavailable;

    /// <summary>Whether the node's kubelet was taken from an image.</summary>
    internal static bool RunsImage(ControlPlaneNode node) =>
        node.Status?.Kubelet is { } started ? started.Image is not null : PoolKubelet.Read(node.Spec.PoolKubelet)?.Program is not null;

    /// <summary>Summarizes the pool's progress as one line of <c>cpctl rollout status</c>.</summary>
    /// <param name="status">The result of <see cref="Status"/>.</param>
    internal BatchRolloutSummary Line(ControlPlane cluster, NodePoolStatus status)
    {
        var (condition, open) = (status.Conditions[0], OpenStep);
        var step =
            condition.Reason
                is PoolConditionReasons.Invalid
                    or PoolConditionReasons.KubeletFailed
                    or PoolConditionReasons.MachineFailed
                    or PoolConditionReasons.UpdateFailed
                    or PoolConditionReasons.MarksRefused
                    or PoolConditionReasons.MarksFailed
                ? new BatchRolloutStep.RolloutFailed(condition.Message!)
            : open is null ? Step
            : open with { Reason = condition.Message! };
        return BatchRolloutTracker.Line(
            BatchRolloutSummary.PoolPrefix + (Pool.Metadata.Name ?? "-"),
            cluster,
            step,
            status.Updated,
            status.Nodes,
            Nodes.Where(node => PoolKubelet.IsPending(node) || MachineConfigProgress.IsUnderWay(node)).Select(node => node.Metadata.Name!)
        );
    }

    /// <param name="kubeNodes">Every Node.</param>
    /// <param name="refusal">Why the API server rejects a node's labels or taints; null when it accepts them.</param>
    /// <param name="now">The operator's clock.</param>
    public NodePoolStatus Status(IReadOnlyList<KubeNode> kubeNodes, string? refusal, DateTimeOffset now)
    {
        var wanted = PoolKubelet.IdOf(Kubelet);
        var members = Members(Nodes, kubeNodes, now);
        var (reason, message) = NodePoolAppliedCondition.Of(this, refusal);
        var status = reason == PoolConditionReasons.AsExpected ? ConditionStatus.True : ConditionStatus.False;
        var before = Pool.Status?.Conditions.FirstOrDefault(condition => condition.Type == PoolConditionReasons.Condition);
        return new NodePoolStatus
        {
            ObservedGeneration = Pool.Metadata.Generation,
            Nodes = members.Length,
            Updated = Nodes
                .Zip(members)
                .Where(node => Marks?.Waiting.Contains(node.Second.Name) != true)
                .Count(node => node.Second.Has(wanted) && PoolMachineConfig.Member(node.First, node.Second).Has(Machine.Configuration.Id)),
            Ready = members.Count(member => member.IsReady),
            Conditions =
            [
                new ConditionResult(PoolConditionReasons.Condition, status, reason, message).After(before, Pool.Metadata.Generation, now),
            ],
        };
    }

    /// <summary>Why the node's last revision failed; null when it did not.</summary>
    public static string? FailureOf(ControlPlaneNode node) =>
        node.Status?.Phase is AgentPhases.Failed or AgentPhases.FallingBack
            ? node.Status.FailureReason ?? "its agent gives no reason"
            : null;

    /// <summary>
    /// Plans a pool's next rollout step during an automatic cluster update. Control-plane nodes are batched like workers, so that the
    /// update can pause between nodes. A node that has just joined gets its settings even while the update is paused.
    /// </summary>
    private static BatchRolloutStep DuringUpdate(Func<BatchRolloutNode[], BatchRolloutStep> plan, BatchRolloutNode[] members, string? gate)
    {
        var step = plan([.. members.Select(node => node with { IsControlPlane = false })]);
        return step is not BatchRolloutStep.Assign || gate is null ? step
            : plan([.. members.Where(node => node.Given is null or AssignedMachineConfig.NoneId)]) is BatchRolloutStep.Assign joined
                ? joined
            : new BatchRolloutStep.RolloutWaiting(gate);
    }

    private static BatchRolloutNode[] Members(IEnumerable<ControlPlaneNode> nodes, IReadOnlyList<KubeNode> kubeNodes, DateTimeOffset now)
    {
        var registered = kubeNodes.ToDictionary(node => node.Metadata.Name!, StringComparer.Ordinal);
        return [.. nodes.Select(node => Member(node, registered.GetValueOrDefault(node.Metadata.Name!), now))];
    }

    private static BatchRolloutNode Member(ControlPlaneNode node, KubeNode? registered, DateTimeOffset now) =>
        new(
            node.Metadata.Name!,
            node.Spec.Role == NodeRoles.ControlPlane,
            PoolKubelet.Given(node),
            node.Status?.PoolKubeletId,
            registered?.IsReady() == true,
            !AgentLiveness.IsSilent(node, now),
            FailureOf(node)
        )
        {
            IsNew = node.Spec.Role == NodeRoles.Worker && now - registered?.Metadata.CreationTimestamp < NewFor,
            IsCordoned = node.Spec.Drain is not null,
            IsOccupied = WorkerSettingsRollout.IsChanging(node) && !AgentLiveness.IsSilent(node, now),
        };
}
