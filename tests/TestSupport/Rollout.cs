using Cpctl.Etcd.Client;
using Cpctl.Etcd.Membership;
using Cpctl.Etcd.Observation;
using Cpctl.StaticPods.NodeObjects;
using Cpctl.StaticPods.Rollouts;

namespace Cpctl.TestSupport;

/// <summary>Builds rollout states for tests. Node cpN is etcd member N; revisions in the same hundred have the same etcd.</summary>
internal static class Rollout
{
    public static RolloutNode Node(
        int number,
        long target,
        long? runs = null,
        long? failed = null,
        bool ready = true,
        bool reachable = true
    ) =>
        new()
        {
            Name = $"cp{number}",
            Target = target,
            Current = runs ?? target,
            LastGood = runs ?? target,
            Failed = failed,
            FailureReason = failed is null ? null : "exit code 1",
            Ready = ready,
            Reachable = reachable,
            SawTarget = true,
        };

    public static RolloutNode New(int number, long target, long? failed = null, bool reachable = true) =>
        new()
        {
            Name = $"cp{number}",
            Target = target,
            Failed = failed,
            Reachable = reachable,
        };

    private static readonly Dictionary<long, string> Hashes = Enumerable
        .Range(1, 999)
        .ToDictionary(number => (long)number, number => $"etcd-{number / 100}");

    public static RolloutPlannerInputs State(long latest, params RolloutNode[] nodes) =>
        new()
        {
            Nodes = nodes,
            Latest = latest,
            EtcdHashes = Hashes,
        };

    /// <summary>A gate that nobody holds, with members that are up or down.</summary>
    public static DisruptionInputs FreeGate(params bool[] healthy) => new(new DisruptionGateState(), Members(healthy), default);

    public static ClusterView Members(params bool[] healthy) =>
        new()
        {
            ClusterId = 7,
            IsLinearizable = healthy.Count(up => up) >= ClusterView.QuorumOf(healthy.Length),
            Members = [.. healthy.Select((up, i) => Member((ulong)i + 1, up))],
        };

    public static ObservedMember Member(ulong id, bool healthy, ulong leader = 1)
    {
        var info = new EtcdMemberListEntry(id, $"cp{id}", [$"https://10.0.0.{id}:2380"], [$"https://10.0.0.{id}:2379"], false);
        return healthy
            ? new(
                info,
                new MemberStatus(7, id, "3.5.30", 1, 1, leader, 3, 5000, 5000, false, 10, []),
                ServesQuorumReads: true,
                Problem: null
            )
            : new(info, null, ServesQuorumReads: false, "connection refused");
    }
}
