using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Membership;
using Cpctl.Etcd.Observation;

namespace Cpctl.Etcd.Maintenance;

/// <summary>
/// Decides from consecutive latency measurements, oldest first, which etcd voters are slow and whether to transfer leadership. Pure.
/// </summary>
internal static class SlowMemberDetector
{
    /// <summary>The number of consecutive measurements that must favour the same voter before it becomes etcd's leader.</summary>
    public const int Sustained = 4;

    /// <summary>How many times faster than etcd's leader a voter must be to replace it, so that nothing moves when all are slow.</summary>
    private const int Advantage = 3;

    /// <summary>
    /// The minimum time between two leadership transfers. It limits flapping when the load of leading makes each new leader slow.
    /// </summary>
    private static readonly TimeSpan MovePause = TimeSpan.FromMinutes(10);

    private static readonly TimeSpan RepublishAfter = TimeSpan.FromMinutes(5);

    /// <summary>The minimum time between two updates of the latencies in the status, unless a member becomes slow or recovers.</summary>
    private static readonly TimeSpan PublishPause = TimeSpan.FromMinutes(1);

    /// <summary>
    /// Returns each voter's newest latency, marked as slow or not. A slow member stays marked until its latency falls below half the
    /// threshold.
    /// </summary>
    public static IReadOnlyList<EtcdMemberLatency> Judge(
        IReadOnlyList<IReadOnlyList<EtcdMemberLatency>> samples,
        EtcdLatencyStatus? published
    ) =>
        [
            .. samples[^1]
                .Select(member =>
                    member with
                    {
                        IsSlow = Find(published?.Members ?? [], member.Id) is { IsSlow: true }
                            ? samples.TakeLast(2).Any(sample => Find(sample, member.Id)?.Milliseconds >= LatencyMeter.SlowMilliseconds / 2)
                            : samples.Count >= 2
                                && samples
                                    .TakeLast(2)
                                    .All(sample => Find(sample, member.Id)?.Milliseconds >= LatencyMeter.SlowMilliseconds),
                    }
                ),
        ];

    /// <summary>
    /// Returns each voter's stall time in milliseconds, or 0 unless it is clearly above the lowest. Delays that all voters share come from
    /// the measuring operator, or from a machine that is overloaded as a whole.
    /// </summary>
    public static IReadOnlyList<int> OwnStalls(IReadOnlyList<TimeSpan> measured) =>
        [.. measured.Select(stall => stall > measured.Min() * Advantage ? (int)stall.TotalMilliseconds : 0)];

    /// <summary>Whether etcd's leader stalled in the latest measurement, but not yet for long enough to transfer leadership.</summary>
    public static bool BeginsToStall(ClusterView view, IReadOnlyList<IReadOnlyList<EtcdMemberLatency>> samples) =>
        view.Leader is { } leader
        && samples
            .Reverse()
            .TakeWhile(sample => Find(sample, MemberId.ToText(leader.Id))?.StallMilliseconds >= LatencyMeter.SlowMilliseconds)
            .Count()
            is > 0
                and < Sustained;

    /// <summary>Whether the latencies are worth a status update. Updates are kept rare because every agent receives each one.</summary>
    public static bool IsNews(IReadOnlyList<EtcdMemberLatency> members, EtcdLatencyStatus? published, DateTimeOffset now)
    {
        if (published?.ObservedAt is not { } at || (now - at).Duration() >= RepublishAfter)
            return true;

        return members.Any(member =>
            Find(published.Members, member.Id) is not { } before
            || before.IsSlow != member.IsSlow
            || (
                now - at >= PublishPause
                && Math.Abs(member.Milliseconds - before.Milliseconds) > Math.Max(10, Math.Min(member.Milliseconds, before.Milliseconds))
            )
        );
    }

    /// <summary>
    /// Whether no rollout, restart or membership change is in progress on any control-plane node. Such operations move etcd's leadership
    /// themselves, and distort the latency measurements.
    /// </summary>
    public static bool IsCalm(ControlPlane controlPlane, IReadOnlyList<ControlPlaneNode> nodes) =>
        controlPlane.Status?.Etcd?.Pending is null
        && controlPlane.Status?.Gate?.Holder is null
        && nodes
            .Where(node => node.Spec.Role == NodeRoles.ControlPlane)
            .All(node =>
                node is { Spec: { Leave: not true }, Status: { } status }
                && !AgentPhases.IsShuttingDown(status.Phase)
                && (status.LastGoodRevision == node.Spec.TargetRevision || status.FailedRevision == node.Spec.TargetRevision)
            );

    /// <summary>The voter that should replace a slow etcd leader; null if the leader should stay.</summary>
    /// <param name="movedAt">When leadership was last moved for this reason.</param>
    public static ObservedMember? Successor(
        ClusterView view,
        IReadOnlyList<IReadOnlyList<EtcdMemberLatency>> samples,
        DateTimeOffset? movedAt,
        DateTimeOffset now
    )
    {
        if (samples.Count < Sustained || (now - movedAt)?.Duration() < MovePause || view.Leader is not { } leader)
            return null;

        var others = view.Voters.Where(voter => voter.Id != leader.Id).ToList();
        var isSound = view is { IsLinearizable: true, Alarms.Count: 0, ContentDiffers: false } && !view.Learners.Any();
        return isSound && others.TrueForAll(voter => voter.IsHealthy)
            ? others
                .Where(voter => voter.LagBehind(leader) <= QuorumRules.MaxLag)
                .Where(voter => samples.TakeLast(Sustained).All(sample => Outruns(Of(sample, voter), Of(sample, leader))))
                .MinBy(voter => Of(samples[^1], voter))
            : null;
    }

    private static bool Outruns(int? candidate, int? leader) => leader >= LatencyMeter.SlowMilliseconds && candidate * Advantage <= leader;

    private static int? Of(IReadOnlyList<EtcdMemberLatency> sample, ObservedMember member) =>
        Find(sample, MemberId.ToText(member.Id))?.Milliseconds;

    private static EtcdMemberLatency? Find(IReadOnlyList<EtcdMemberLatency> sample, string id) =>
        sample.FirstOrDefault(member => member.Id == id);
}
