using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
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
/// <param name="MachineStep">The next step for the machines.</param>
public sealed record PoolView(
    NodePool Pool,
    IReadOnlyList<ControlPlaneNode> Nodes,
    IReadOnlyList<ConfigProblem> Problems,
    PoolStep Step,
    string? Kubelet,
    PoolMachine Machine,
    PoolStep MachineStep
)
{
    /// <summary>A pseudo-pool for the nodes without a pool, which get kubelets from images and packages by the same rules.</summary>
    public static NodePool Unpooled { get; } = new();

    /// <summary>
    /// Whether a machine configuration is being rolled out in the pool. Kubelet changes wait meanwhile, because their settings may name a
    /// file that the machines are about to get.
    /// </summary>
    public bool AreMachinesChanging => MachineStep is PoolStep.Give || Nodes.Any(MachineProgress.IsUnderWay);

    /// <summary>Whether <see cref="Unpooled"/> has any settings to assign or remove.</summary>
    public static bool IsUnpooledManaged(ControlPlane cluster, IEnumerable<ControlPlaneNode> nodes) =>
        cluster.Spec.Kubelet?.Source is { Type: not KubeletSourceSpec.NoneType }
        || nodes.Any(node =>
            node.Spec.Pool is null
            && (PoolKubelet.Read(node.Spec.PoolKubelet)?.Program is not null || MachineProgress.Given(node) != MachineAssignment.NoneId)
        );

    public static PoolView Of(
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
        var problems = PoolProblems.Of(
            pool.Spec,
            cluster.Spec,
            NodeKubelet.Of([.. kubeNodes.Where(node => names.Contains(node.Metadata.Name))], []),
            secrets
        );
        var kubelet = PoolKubelet.Write(KubeletSources.Resolve(pool.Spec.Kubelet, cluster.Spec));
        var machine = PoolMachine.Of(pool, cluster, secrets);
        var members = Members(nodes, kubeNodes, now);
        return new(
            pool,
            nodes,
            problems,
            Next(PoolKubelet.IdOf(kubelet), members, KubeletSourceSpec.ImageType),
            kubelet,
            machine,
            Next(machine.Configuration.Id, [.. nodes.Zip(members, PoolMachine.Member)], KubeletSourceSpec.PackageType)
        );

        // A kubelet from an image comes with the kubelet's settings, one from a package with the machine's.
        PoolStep Next(string? wanted, PoolMember[] of, string source)
        {
            return problems.Count > 0 ? new PoolStep.Wait("its nodes keep what they have")
                : KubeletSources.Of(pool.Spec.Kubelet, cluster.Spec)?.Type != source ? Plan(of)
                : KubeletSources.Delay(pool.Spec.Kubelet, cluster.Spec, cluster.Status?.Version) is { } delay ? new PoolStep.Wait(delay)
                : UpdateGate.UnderWay(cluster) is null ? Plan(of)
                : DuringUpdate(Plan, of, UpdateGate.ForKubelets(cluster, kubeNodes, now));

            PoolStep Plan(PoolMember[] some) =>
                PoolPlan.Next(wanted, pool.Spec.MaxUnavailable, PauseAnnotation.IsRolloutPaused(cluster), some);
        }
    }

    /// <param name="kubeNodes">Every Node.</param>
    /// <param name="refusal">Why the API server rejects a node's labels or taints; null when it accepts them.</param>
    /// <param name="now">The operator's clock.</param>
    public NodePoolStatus Status(IReadOnlyList<KubeNode> kubeNodes, string? refusal, DateTimeOffset now)
    {
        var wanted = PoolKubelet.IdOf(Kubelet);
        var members = Members(Nodes, kubeNodes, now);
        var (reason, message) = PoolVerdict.Of(this, refusal);
        var status = reason == PoolReasons.AsExpected ? ConditionStatus.True : ConditionStatus.False;
        var before = Pool.Status?.Conditions.FirstOrDefault(condition => condition.Type == PoolReasons.Condition);
        return new NodePoolStatus
        {
            ObservedGeneration = Pool.Metadata.Generation,
            Nodes = members.Length,
            Updated = Nodes
                .Zip(members)
                .Count(node => node.Second.Has(wanted) && PoolMachine.Member(node.First, node.Second).Has(Machine.Configuration.Id)),
            Ready = members.Count(member => member.IsReady),
            Conditions = [new Verdict(PoolReasons.Condition, status, reason, message).After(before, Pool.Metadata.Generation, now)],
        };
    }

    /// <summary>Why the node's last revision failed; null when it did not.</summary>
    public static string? FailureOf(ControlPlaneNode node) =>
        node.Status?.Phase is AgentPhases.Failed or AgentPhases.FallingBack
            ? node.Status.FailureReason ?? "its agent gives no reason"
            : null;

    /// <summary>
    /// Plans a pool's next step during an automatic cluster update, which may pause between nodes, so control-plane nodes take turns like
    /// workers. A node that has just joined does not wait for the update.
    /// </summary>
    private static PoolStep DuringUpdate(Func<PoolMember[], PoolStep> plan, PoolMember[] members, string? gate)
    {
        var step = plan([.. members.Select(node => node with { IsControlPlane = false })]);
        return step is not PoolStep.Give || gate is null ? step
            : plan([.. members.Where(node => node.Given is null or MachineAssignment.NoneId)]) is PoolStep.Give joined ? joined
            : new PoolStep.Wait(gate);
    }

    private static PoolMember[] Members(IEnumerable<ControlPlaneNode> nodes, IReadOnlyList<KubeNode> kubeNodes, DateTimeOffset now)
    {
        var ready = kubeNodes.Where(node => node.IsReady()).Select(node => node.Metadata.Name).ToHashSet(StringComparer.Ordinal);
        return [.. nodes.Select(node => Member(node, ready.Contains(node.Metadata.Name), now))];
    }

    private static PoolMember Member(ControlPlaneNode node, bool isReady, DateTimeOffset now) =>
        new(
            node.Metadata.Name!,
            node.Spec.Role == NodeRoles.ControlPlane,
            PoolKubelet.IdOf(node.Spec.PoolKubelet),
            node.Status?.PoolKubeletId,
            isReady,
            !AgentLiveness.IsSilent(node, now),
            FailureOf(node)
        )
        {
            IsCordoned = node.Spec.Drain is not null,
        };
}
