namespace Cpctl.Etcd.Membership;

/// <summary>The lag limits and timeouts by which <see cref="MembershipPlanner"/> promotes and removes etcd members.</summary>
public sealed record MembershipLimits
{
    public static MembershipLimits Default { get; } = new();

    /// <summary>
    /// A learner is promoted when it is at most this many raft entries behind. etcd's check is too lax: it needs only 90 % of the leader's
    /// raft index, which allows a lag of 100,000 entries at index one million.
    /// </summary>
    public ulong MaxLearnerLag { get; init; } = 1_000;

    /// <summary>
    /// A learner that neither answers nor receives data for this long is removed, because it blocks every other join. etcd 3.4 answers only
    /// when it has the whole snapshot.
    /// </summary>
    public TimeSpan LearnerStart { get; init; } = TimeSpan.FromMinutes(2);

    /// <summary>
    /// The assumed read rate of a slow disk, in bytes per second. A learner's start timeout is extended by the time needed to read its
    /// received data at this rate, because etcd 3.4 shows no progress meanwhile.
    /// </summary>
    public long LearnerReads { get; init; } = 10_000_000;

    /// <summary>A running learner whose lag has not shrunk for this long is removed.</summary>
    public TimeSpan LearnerCatchUp { get; init; } = TimeSpan.FromMinutes(15);

    /// <summary>
    /// The time after which a learner that is still not promoted is removed. Progress does not extend it, because a crash-looping learner
    /// also appears to make progress.
    /// </summary>
    public TimeSpan LearnerLongest { get; init; } = TimeSpan.FromHours(1);

    /// <summary>How long a node whose etcd learner was removed waits before it tries to join again; other nodes go first.</summary>
    public TimeSpan JoinRetry { get; init; } = TimeSpan.FromSeconds(15);

    /// <summary>A member whose node reports that it archived its data is removed after being unhealthy this long.</summary>
    public TimeSpan ArchivedDataTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>A member whose node no longer exists is removed after being unhealthy this long.</summary>
    public TimeSpan MissingNodeTimeout { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>
    /// How long a member's removal waits for its node's API server to stop. The limit is needed because a dead agent never reports that.
    /// </summary>
    public TimeSpan Drain { get; init; } = TimeSpan.FromMinutes(1);
}
