namespace Cpctl.Etcd.Membership;

/// <summary>The current time and how long members have been in their states, as <see cref="MemberStateTracker"/> tracks them.</summary>
/// <param name="Now">The time of the view.</param>
/// <param name="LearnerSince">When each learner was first seen.</param>
/// <param name="UnhealthySince">When each unhealthy member's current unhealthy period was first observed.</param>
/// <param name="JoinFailedAt">When a learner with each peer URL was last removed as stale.</param>
internal sealed record MemberTimestamps(
    DateTimeOffset Now,
    IReadOnlyDictionary<ulong, DateTimeOffset> LearnerSince,
    IReadOnlyDictionary<ulong, DateTimeOffset> UnhealthySince,
    IReadOnlyDictionary<string, DateTimeOffset> JoinFailedAt
)
{
    /// <summary>For each etcd member of a leaving node, since when its removal has waited for the node's API server to stop.</summary>
    public IReadOnlyDictionary<ulong, DateTimeOffset> DrainingSince { get; init; } = new Dictionary<ulong, DateTimeOffset>();

    /// <summary>When each learner last made progress, in bytes on disk or in its lag behind the leader.</summary>
    public IReadOnlyDictionary<ulong, DateTimeOffset> ProgressAt { get; init; } = new Dictionary<ulong, DateTimeOffset>();

    /// <summary>The ids of learners whose peer URL has ever matched a control-plane node. Other learners count as added by hand.</summary>
    public IReadOnlySet<ulong> OfNodes { get; init; } = new HashSet<ulong>();

    internal bool WasOfANode(ulong id) => OfNodes.Contains(id);

    internal TimeSpan StalledFor(ulong id) => ProgressAt.TryGetValue(id, out var at) ? Now - at : LearnerFor(id);

    /// <summary>The time since the node with this peer URL last failed to join etcd; the maximum value if it never failed.</summary>
    internal TimeSpan SinceFailedJoin(string peerUrl) => JoinFailedAt.TryGetValue(peerUrl, out var at) ? Now - at : TimeSpan.MaxValue;

    internal TimeSpan LearnerFor(ulong id) => LearnerSince.TryGetValue(id, out var since) ? Now - since : TimeSpan.Zero;

    internal TimeSpan DrainingFor(ulong id) => DrainingSince.TryGetValue(id, out var since) ? Now - since : TimeSpan.Zero;

    internal TimeSpan UnhealthyFor(ulong id) => UnhealthySince.TryGetValue(id, out var since) ? Now - since : TimeSpan.Zero;
}
