using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.StaticPods.Agent.Reporting;
using Cpctl.StaticPods.Machines;
using Cpctl.StaticPods.Machines.Service;
using Cpctl.StaticPods.Nodes;
using Cpctl.StaticPods.Rendering;
using Cpctl.StaticPods.Rollouts;
using Cpctl.StaticPods.Status;
using Cpctl.StaticPods.Upgrades;

namespace Cpctl.StaticPods.NodePools;

/// <summary>One pool and its nodes as the API has them, and what is next for their kubelets and machines. Pure.</summary>
/// <param name="Pool">As a person wrote it.</param>
/// <param name="Nodes">Those that name the pool and do not leave the cluster.</param>
/// <param name="Problems">Why it is not applied; empty when it can be.</param>
/// <param name="Step">What is next for the kubelets; with problems nothing.</param>
/// <param name="Kubelet">What its nodes are to have in ControlPlaneNode.spec.poolKubelet; null for nothing.</param>
/// <param name="Machine">What their machines are to have.</param>
/// <param name="MachineStep">What is next for the machines.</param>
internal sealed record PoolView(
    NodePool Pool,
    IReadOnlyList<ControlPlaneNode> Nodes,
    IReadOnlyList<ConfigProblem> Problems,
    PoolStep Step,
    string? Kubelet,
    PoolMachine Machine,
    PoolStep MachineStep
)
{
    /// <summary>Stands for the nodes without a pool, which get kubelets from images and packages by the same rules.</summary>
    public static NodePool Rest { get; } = new();

    /// <summary>Kubelets wait for that: their settings may name a file that the machines are about to get.</summary>
    public bool AreMachinesChanging => MachineStep is PoolStep.Give || Nodes.Any(MachineProgress.IsUnderWay);

    /// <summary>Whether <see cref="Rest"/> has anything to hand out or take back.</summary>
    public static bool IsRestManaged(ControlPlane cluster, IEnumerable<ControlPlaneNode> nodes) =>
        cluster.Spec.Kubelet?.Source is { Type: not KubeletSourceSpec.NoneType }
        || nodes.Any(node =>
            node.Spec.Pool is null
            && (PoolKubelet.Read(node.Spec.PoolKubelet)?.Program is not null || MachineProgress.Given(node) != MachineConfiguration.NoneId)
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
    /// <param name="refusal">Why the API server does not take labels or taints of a node; null when it does.</param>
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

    /// <summary>Why the node's agent gave its last change up; null when it did not.</summary>
    public static string? FailureOf(ControlPlaneNode node) =>
        node.Status?.Phase is AgentPhases.Failed or AgentPhases.FallingBack
            ? node.Status.FailureReason ?? "its agent gives no reason"
            : null;

    /// <summary>
    /// An update looks between nodes, so control-plane nodes take turns as workers do. A node that has just joined does not wait for it.
    /// </summary>
    private static PoolStep DuringUpdate(Func<PoolMember[], PoolStep> plan, PoolMember[] members, string? gate)
    {
        var step = plan([.. members.Select(node => node with { IsControlPlane = false })]);
        return step is not PoolStep.Give || gate is null ? step
            : plan([.. members.Where(node => node.Given is null or MachineConfiguration.NoneId)]) is PoolStep.Give joined ? joined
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
