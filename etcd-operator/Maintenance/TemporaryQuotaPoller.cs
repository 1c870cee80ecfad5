using Cpctl.Etcd.Client;
using Cpctl.Etcd.Observation;

namespace Cpctl.Etcd.Maintenance;

/// <summary>Polls quota requests (etcd roles), but rarely without a request or alarm: listing roles writes to every raft log.</summary>
public sealed class TemporaryQuotaPoller(EtcdClientPool pool, TimeProvider time)
{
    private static readonly TimeSpan IntervalAtRest = TimeSpan.FromSeconds(30);

    private long? _foundNoneAt;

    /// <param name="hasRoom">Whether a temporary quota is recorded for the caller's member.</param>
    /// <returns>The quota requests and the members' quotas; null if there is nothing to decide now.</returns>
    public async Task<TemporaryQuotaState?> ObserveAsync(ClusterView view, bool hasRoom, CancellationToken cancellationToken)
    {
        if (!hasRoom && view.Alarms.Count == 0 && _foundNoneAt is { } last && time.GetElapsedTime(last) < IntervalAtRest)
            return null;

        var room = await TemporaryQuotaState.ObserveAsync(pool, view, always: hasRoom, cancellationToken);
        _foundNoneAt = room is null && view.IsLinearizable ? time.GetTimestamp() : null;
        return room;
    }
}
