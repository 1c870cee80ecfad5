using Cpctl.Api.Contract.Resources;
using Cpctl.StaticPods.Rollouts;

namespace Cpctl.Machines.Pools;

/// <summary>Rolls out a pool's labels and taints (its marks): to one Node first, and to the others while that one is Ready. Pure.</summary>
/// <param name="Step">The next step.</param>
/// <param name="Waiting">The nodes that must keep their present marks for now.</param>
internal sealed record MarksWave(WaveStep Step, IReadOnlySet<string> Waiting)
{
    private const string Marked = "marked";

    /// <summary>
    /// The age up to which a Node gets its pool's labels and taints at once, without waiting for their rollout. Without its pool's taints,
    /// a new Node would attract the wrong pods.
    /// </summary>
    private static readonly TimeSpan NewFor = TimeSpan.FromMinutes(1);

    public static MarksWave Of(
        NodePoolSpec pool,
        ControlPlane cluster,
        IReadOnlyList<ControlPlaneNode> nodes,
        IReadOnlyList<KubeNode> kubeNodes,
        DateTimeOffset now
    )
    {
        var marks = PoolLabelsAndTaints.Of(pool);
        var members = (
            from node in nodes
            join kubeNode in kubeNodes on node.Metadata.Name equals kubeNode.Metadata.Name
            where kubeNode.Metadata.CreationTimestamp is null || now - kubeNode.Metadata.CreationTimestamp >= NewFor
            let id = marks.On(kubeNode, node.Spec) is null ? Marked : null
            select new WaveMember(node.Metadata.Name!, IsControlPlane: false, id, id, kubeNode.IsReady(), Answers: true, Failure: null)
        ).ToArray();

        // A marked Node that is not Ready holds up others only while all Ready Nodes lack the marks. A network plugin may need a label.
        var isSuspect = members.Any(node => node.IsReady) && !members.Any(node => node.IsReady && node.Has(Marked));
        var off = kubeNodes.Where(IsOff).Select(node => node.Metadata.Name!).ToHashSet(StringComparer.Ordinal);
        WaveMember[] paced =
        [
            .. members.Select(node => node with { IsSkipped = node.Has(Marked) && (!isSuspect || off.Contains(node.Name)) }),
        ];
        var step = WavePlan.Next(Marked, pool.MaxUnavailable, WaveHold.OfSpec(cluster), paced);
        var waiting = members.Where(node => !node.Has(Marked)).Select(node => node.Name).ToHashSet(StringComparer.Ordinal);
        waiting.ExceptWith((step as WaveStep.Give)?.Nodes ?? []);
        return new(step, waiting);
    }

    /// <summary>Whether the Node's kubelet has stopped reporting, as on a machine that is off. Such a Node holds up no other.</summary>
    private static bool IsOff(KubeNode node) =>
        node.Status?.Conditions.Any(condition => condition is { Type: "Ready", Status: ConditionStatus.Unknown }) == true;
}
