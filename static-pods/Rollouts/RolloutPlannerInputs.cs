using Cpctl.Api.Contract.Resources;
using Cpctl.Etcd.Membership;
using Cpctl.Etcd.Observation;
using Cpctl.StaticPods.NodeObjects;

namespace Cpctl.StaticPods.Rollouts;

internal sealed record RolloutPlannerInputs
{
    /// <summary>The control-plane nodes.</summary>
    public required IReadOnlyList<RolloutNode> Nodes { get; init; }

    /// <summary>The newest revision; 0 while there is none.</summary>
    public required long Latest { get; init; }

    /// <summary>
    /// The highest revision number in the status or a node's target. It exceeds <see cref="Latest"/> while the newest revision's Secret is
    /// missing.
    /// </summary>
    public long HighestReferenced { get; init; }

    /// <summary>
    /// The hash of etcd's files in each existing revision. Moving a node between revisions with different hashes restarts its etcd.
    /// </summary>
    public required IReadOnlyDictionary<long, string> EtcdHashes { get; init; }

    /// <summary>
    /// Returns the minor version of a node's kubelet in a revision; null unless the kubelet comes from an image. Changing it may restart
    /// all static pods: 1.31 hashes containers differently, and 1.34 computes other pod UIDs, which only newer agents prevent.
    /// </summary>
    public Func<long, string, int?> KubeletMinor { get; init; } = (_, _) => null;

    /// <summary>The newest revision's etcd version; null if the rollout restarts no etcd.</summary>
    public ReleaseVersion? LatestEtcd { get; init; }

    public bool Paused { get; init; }

    /// <summary>
    /// The canary tracker, which remembers a failure of the latest revision on a node that was removed later; null if nothing is recorded.
    /// </summary>
    public CanaryTracker? Trial { get; init; }

    /// <summary>The step that delays the next node for an automatic update, an upgrade rehearsal or a backup; null for none.</summary>
    public RolloutStep? UpdateDelay { get; init; }

    /// <summary>How many nodes have successfully applied the latest revision.</summary>
    public int Done => Nodes.Count(node => node.IsCommitted && node.Target == Latest);

    /// <summary>
    /// The operations that have or await permission to disrupt a node, and the state of etcd's members. etcd is queried after the
    /// operations are read.
    /// </summary>
    public DisruptionInputs Gate { get; init; } =
        new(new DisruptionGateState(), ClusterView.Unknown("etcd has not been checked yet"), default);

    /// <summary>How long one node may keep the cluster's single permission to be disrupted while other work waits for it.</summary>
    public TimeSpan LongestHold { get; init; } = TimeSpan.MaxValue;

    /// <summary>Whether the latest revision restarts the node's etcd. Also true if the latest or the node's revision is unknown.</summary>
    public bool RestartsEtcd(RolloutNode node) =>
        !EtcdHashes.TryGetValue(Latest, out var after)
        || (node.Current ?? node.LastGood) is not { } running
        || !EtcdHashes.TryGetValue(running, out var before)
        || before != after
        || (KubeletMinor(running, node.Name) is { } from && KubeletMinor(Latest, node.Name) is { } to && from != to);

    /// <summary>
    /// Nodes that are to be moved to the latest revision. Joining nodes are excluded: they get the latest good one.
    /// </summary>
    public IEnumerable<RolloutNode> Outdated => Nodes.Where(node => !node.IsNew && node.Target != Latest);
}
