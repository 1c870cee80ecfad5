using Cpctl.Api.Contract.Resources;
using Cpctl.StaticPods.Rollouts;

namespace Cpctl.Machines.Pools;

/// <summary>Rolls out a pool's labels and taints: to one canary Node first, and to the others once it has stayed healthy. Pure.</summary>
/// <param name="Waiting">The nodes that must not get the pool's labels and taints yet.</param>
/// <param name="Trials">The running or failed canaries to store, by node name. All other nodes have none.</param>
internal sealed record LabelRollout(BatchRolloutStep Step, IReadOnlySet<string> Waiting, IReadOnlyDictionary<string, LabelCanary> Trials)
{
    private const string Marked = "marked";
    private const string NotReady = "its Node was not Ready with the pool's labels and taints within spec.rollout.verifyTimeout";

    /// <summary>
    /// The age up to which a Node gets its pool's labels and taints at once, without waiting for their rollout. Without its pool's taints,
    /// a new Node would attract the wrong pods.
    /// </summary>
    private static readonly TimeSpan NewFor = TimeSpan.FromMinutes(1);

    /// <summary>Whether a canary Node is being tested. The controller then polls, because no watch event marks the test's end.</summary>
    public bool IsOnTrial => Trials.Any(trial => trial.Value.FailedAttempt is null && !Waiting.Contains(trial.Key));

    /// <summary>Tracks the canary test of the labels and taints, so that a failure is remembered after its node is deleted.</summary>
    public required CanaryTracker Trial { get; init; }

    /// <param name="change">The name under which this rollout's canaries are stored in the ControlPlane's status.</param>
    public static LabelRollout Of(
        string change,
        NodePoolSpec pool,
        ControlPlane cluster,
        IReadOnlyList<ControlPlaneNode> nodes,
        IReadOnlyList<KubeNode> kubeNodes,
        DateTimeOffset now
    )
    {
        var marks = PoolLabelsAndTaints.Of(pool);
        var id = LabelCanary.IdOf(marks);
        var observed = (
            from node in nodes
            join kubeNode in kubeNodes on node.Metadata.Name equals kubeNode.Metadata.Name
            where kubeNode.Metadata.CreationTimestamp is null || now - kubeNode.Metadata.CreationTimestamp >= NewFor
            let isMarked = marks.On(kubeNode, node.Spec) is null
            let stored = LabelCanary.Of(node)
            let trial = stored is not null && stored.Id == id ? stored.Next(kubeNode, isMarked, cluster, now) : null
            select (Node: kubeNode, node.Spec, Trial: trial, Member: Member(kubeNode, isMarked, trial))
        ).ToArray();
        BatchRolloutNode[] members = [.. observed.Select(one => one.Member)];

        // Blame the new labels and taints only if some Nodes are Ready, but no Ready Node has them. In all other cases, a labelled Node
        // that is not Ready must not block the rollout: the network plugin may need the label on more Nodes before it works.
        var isSuspect = members.Any(node => node.IsReady) && !members.Any(node => node.IsReady && node.Has(Marked));
        var off = kubeNodes.Where(IsOff).Select(node => node.Metadata.Name!).ToHashSet(StringComparer.Ordinal);
        BatchRolloutNode[] paced =
        [
            .. members.Select(node => node with { IsSkipped = node.Has(Marked) && (!isSuspect || off.Contains(node.Name)) }),
        ];
        var judged = members.Select(node => node.Name).ToHashSet(StringComparer.Ordinal);
        var memory = CanaryTracker.OfSettings(
            change,
            id,
            [.. nodes.Where(node => judged.Contains(node.Metadata.Name!))],
            nodes,
            cluster,
            now
        ) with
        {
            Members =
            [
                .. from one in observed
                where one.Trial is not null && (one.Member.Failure is not null || !one.Member.IsReady)
                select one.Member with
                {
                    Given = id,
                    Failure = one.Member.Failure ?? "its Node was not Ready with the pool's labels and taints",
                },
            ],
        };
        var stop = memory.Stop;
        var step = BatchRolloutPlanner.Next(Marked, pool.MaxUnavailable, stop ?? BatchRolloutHold.OfSpec(cluster), paced);
        var waiting = members.Where(node => node.Given is null).Select(node => node.Name).ToHashSet(StringComparer.Ordinal);
        waiting.ExceptWith((step as BatchRolloutStep.Assign)?.Nodes ?? []);
        var trials = new Dictionary<string, LabelCanary>(StringComparer.Ordinal);
        foreach (var (node, spec, trial, member) in observed)
        {
            if (isSuspect && member.Given is null && !waiting.Contains(member.Name))
                trials[member.Name] = new(id, now, trial?.Previous ?? marks.Replaced(node, spec), FailedAttempt: null);
            else if (trial is not null)
                trials[member.Name] = trial;
        }

        waiting.UnionWith(members.Where(node => node.Failure is not null).Select(node => node.Name));

        // While a failed canary stops the rollout, withhold the labels and taints from new Nodes too, even from the canary's replacement.
        var isHeld = stop is not null && (step is BatchRolloutStep.RolloutFailed || members.Length == 0);
        if (isHeld)
            waiting.UnionWith(nodes.Select(node => node.Metadata.Name!).Except(judged, StringComparer.Ordinal));
        return new(isHeld ? stop! : step, waiting, trials) { Trial = memory };
    }

    /// <summary>Whether the Node's kubelet has stopped reporting, as on a machine that is off. Such a Node blocks no rollout.</summary>
    public static bool IsOff(KubeNode node) =>
        node.Status?.Conditions.Any(condition => condition is { Type: "Ready", Status: ConditionStatus.Unknown }) == true;

    private static BatchRolloutNode Member(KubeNode node, bool isMarked, LabelCanary? trial)
    {
        var failure = trial?.FailedAttempt is null ? null : NotReady;
        var given = isMarked || failure is not null ? Marked : null;
        return new(node.Metadata.Name!, IsControlPlane: false, given, trial is null ? given : null, node.IsReady(), Answers: true, failure);
    }
}
