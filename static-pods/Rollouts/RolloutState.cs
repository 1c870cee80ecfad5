using Cpctl.Api.Contract.Resources;
using Cpctl.Etcd.Membership;
using Cpctl.Etcd.Observation;
using Cpctl.StaticPods.NodeObjects;

namespace Cpctl.StaticPods.Rollouts;

/// <summary>Everything the next step of a rollout depends on.</summary>
internal sealed record RolloutState
{
    /// <summary>The control-plane nodes.</summary>
    public required IReadOnlyList<RolloutNode> Nodes { get; init; }

    /// <summary>The newest revision; 0 while there is none.</summary>
    public required long Latest { get; init; }

    /// <summary>
    /// The highest revision number in the status or a node's target; above <see cref="Latest"/> while that revision is deleted.
    /// </summary>
    public long HighestReferenced { get; init; }

    /// <summary>For each revision that still exists the hash of its etcd component: where it differs, etcd restarts.</summary>
    public required IReadOnlyDictionary<long, string> EtcdHashes { get; init; }

    /// <summary>The newest revision's etcd version; null if the rollout restarts no etcd.</summary>
    public ReleaseVersion? LatestEtcd { get; init; }

    public bool Paused { get; init; }

    /// <summary>The rollout step with which an automatic update holds back the next node; null if no update does.</summary>
    public RolloutStep? UpdateDelay { get; init; }

    /// <summary>How many nodes have committed the latest revision.</summary>
    public int Done => Nodes.Count(node => node.IsCommitted && node.Target == Latest);

    /// <summary>Who holds or awaits the permission to disrupt a node, and the etcd members as observed after that was read.</summary>
    public GateState Gate { get; init; } = new(new GateRecord(), ClusterView.Unknown("etcd has not been checked yet"), default);

    /// <summary>How long one node may keep the cluster's permission to disrupt while other work waits for it.</summary>
    public TimeSpan LongestHold { get; init; } = TimeSpan.MaxValue;

    /// <summary>Whether the latest revision restarts the node's etcd. Unknown revisions count as different.</summary>
    public bool RestartsEtcd(RolloutNode node) =>
        !EtcdHashes.TryGetValue(Latest, out var after)
        || (node.Current ?? node.LastGood) is not { } running
        || !EtcdHashes.TryGetValue(running, out var before)
        || before != after;

    /// <summary>
    /// Nodes that are to be moved to the latest revision. Joining nodes are excluded: they get the latest good one at once.
    /// </summary>
    public IEnumerable<RolloutNode> Outdated => Nodes.Where(node => !node.IsNew && node.Target != Latest);
}
