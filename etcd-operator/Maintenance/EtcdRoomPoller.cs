using Cpctl.Etcd.Client;
using Cpctl.Etcd.Observation;

namespace Cpctl.Etcd.Maintenance;

/// <summary>Observes the room for a loop. Listing roles writes to every member's raft log, so a cluster at rest is asked rarely.</summary>
public sealed class EtcdRoomPoller(EtcdClientPool pool, TimeProvider time)
{
    private static readonly TimeSpan IntervalAtRest = TimeSpan.FromSeconds(30);

    private long? _foundNoneAt;

    /// <param name="hasRoom">Whether the caller's member has recorded a temporary quota.</param>
    /// <returns>Null if there is nothing to decide now.</returns>
    public async Task<EtcdRoom?> ObserveAsync(ClusterView view, bool hasRoom, CancellationToken cancellationToken)
    {
        if (!hasRoom && view.Alarms.Count == 0 && _foundNoneAt is { } last && time.GetElapsedTime(last) < IntervalAtRest)
            return null;

        var room = await EtcdRoom.ObserveAsync(pool, view, always: hasRoom, cancellationToken);
        _foundNoneAt = room is null && view.IsLinearizable ? time.GetTimestamp() : null;
        return room;
    }
}
