using Cpctl.Etcd.Observation;

namespace Cpctl.Etcd.Membership;

/// <summary>
/// Tracks how long etcd members have been learners, unhealthy or leaving. An operator restart resets the times, which only prolongs waits.
/// </summary>
internal sealed class MemberStateTracker(TimeProvider time)
{
    private readonly Dictionary<ulong, DateTimeOffset> _learners = [];
    private readonly Dictionary<ulong, DateTimeOffset> _unhealthy = [];
    private readonly Dictionary<ulong, DateTimeOffset> _draining = [];
    private readonly Dictionary<ulong, LearnerProgress> _progress = [];
    private readonly HashSet<string> _nodeUrls = new(StringComparer.OrdinalIgnoreCase);
    private readonly Dictionary<string, DateTimeOffset> _failedJoins = new(StringComparer.OrdinalIgnoreCase);

    public MemberTimestamps Observe(ClusterView view, MembershipRequests? requests = null)
    {
        var now = time.GetUtcNow();
        Update(_learners, view.Learners.Select(m => m.Id), now);

        _nodeUrls.UnionWith(requests?.Nodes.Select(request => request.PeerUrl) ?? []);
        foreach (var learner in view.Learners)
        {
            var received = requests?.Of(learner, view)?.ReceivedBytes ?? 0;
            _progress[learner.Id] = LearnerProgress.After(
                _progress.GetValueOrDefault(learner.Id),
                received,
                learner.LagBehind(view.Leader),
                now
            );
        }

        foreach (var gone in _progress.Keys.Where(id => !_learners.ContainsKey(id)).ToList())
            _progress.Remove(gone);

        // Track unhealthy members only while etcd has a quorum: without one all look unhealthy, which must not get them removed.
        Update(_unhealthy, view.IsLinearizable ? view.Members.Where(m => !m.IsHealthy).Select(m => m.Id) : [], now);
        var serving = requests?.Nodes.Where(w => w.StillServes).Select(w => view.FindByPeerUrl(w.PeerUrl)?.Id).OfType<ulong>() ?? [];
        Update(_draining, serving, now);
        return new MemberTimestamps(
            now,
            new Dictionary<ulong, DateTimeOffset>(_learners),
            new Dictionary<ulong, DateTimeOffset>(_unhealthy),
            new Dictionary<string, DateTimeOffset>(_failedJoins, StringComparer.OrdinalIgnoreCase)
        )
        {
            OfNodes = view
                .Learners.Where(learner => learner.Info.PeerUrls.Any(_nodeUrls.Contains))
                .Select(learner => learner.Id)
                .ToHashSet(),
            ProgressAt = _progress.ToDictionary(learner => learner.Key, learner => learner.Value.At),
            DrainingSince = new Dictionary<ulong, DateTimeOffset>(_draining),
        };
    }

    /// <summary>Records that a learner was removed, so that other nodes get to join etcd before its node retries.</summary>
    public void JoinFailed(IEnumerable<string> peerUrls)
    {
        foreach (var peerUrl in peerUrls)
            _failedJoins[peerUrl] = time.GetUtcNow();
    }

    private static void Update(Dictionary<ulong, DateTimeOffset> since, IEnumerable<ulong> ids, DateTimeOffset now)
    {
        var current = ids.ToHashSet();
        foreach (var gone in since.Keys.Where(id => !current.Contains(id)).ToList())
            since.Remove(gone);

        foreach (var id in current)
            since.TryAdd(id, now);
    }
}

/// <summary>The best progress observed for a learner.</summary>
/// <param name="ReceivedBytes">
/// The most bytes seen on its disk. After a restart from scratch, only exceeding this counts as progress.
/// </param>
/// <param name="Lag">The smallest lag behind the leader, in entries; null until the learner answers.</param>
/// <param name="At">When either value last improved.</param>
internal sealed record LearnerProgress(long ReceivedBytes, ulong? Lag, DateTimeOffset At)
{
    public static LearnerProgress After(LearnerProgress? before, long receivedBytes, ulong? lag, DateTimeOffset now)
    {
        if (before is null)
            return new LearnerProgress(receivedBytes, lag, now);

        var isNearer = lag is { } behind && (before.Lag is not { } least || behind < least);
        return receivedBytes > before.ReceivedBytes || isNearer
            ? new LearnerProgress(Math.Max(receivedBytes, before.ReceivedBytes), isNearer ? lag : before.Lag, now)
            : before;
    }
}
