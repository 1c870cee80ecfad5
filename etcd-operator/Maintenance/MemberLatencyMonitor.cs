using Cpctl.Api.Contract.Resources;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Observation;

namespace Cpctl.Etcd.Maintenance;

/// <summary>Measures and publishes voter latency while this node's member is etcd's leader, and picks a successor if it is slow.</summary>
/// <param name="read">Reads a member's series for <see cref="LatencyMeter"/>.</param>
/// <param name="probe">Measures a member's stalls with <see cref="MemberProcessStallProbe"/>.</param>
/// <param name="publish">Writes status.etcd.latency.</param>
internal sealed class MemberLatencyMonitor(
    Func<ObservedMember, CancellationToken, Task<IReadOnlyDictionary<string, double>>> read,
    Func<ObservedMember, CancellationToken, Task<TimeSpan>> probe,
    Func<EtcdLatencyStatus, CancellationToken, Task> publish,
    TimeProvider time
)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(15);

    /// <summary>The shorter measurement interval used once etcd's leader starts to stall, since that delays every write.</summary>
    private static readonly TimeSpan ShortInterval = TimeSpan.FromSeconds(5);

    private readonly List<IReadOnlyList<EtcdMemberLatency>> _samples = [];
    private LatencyMeter _meter = new();
    private long? _measured;
    private DateTimeOffset? _movedAt;

    /// <param name="controlPlane">Its status supplies the last latencies, and the members whose data differs.</param>
    /// <param name="mayMove">Whether etcd's leadership may be transferred now; false while a node is being disrupted.</param>
    /// <returns>The move of leadership that is due; null if there is none.</returns>
    /// <exception cref="EtcdException">A member that answers other requests does not serve its metrics.</exception>
    public async Task<MaintenanceStep.MoveLeader?> ObserveAsync(
        ClusterView view,
        ControlPlane controlPlane,
        bool mayMove,
        CancellationToken cancellationToken
    )
    {
        var age = _measured is { } at ? time.GetElapsedTime(at) : TimeSpan.MaxValue;
        if (age < (SlowMemberDetector.BeginsToStall(view, _samples) ? ShortInterval : Interval) || !view.IsLinearizable)
            return null;

        // Discard old measurements after a gap, such as while another member was etcd's leader: they say nothing about the present.
        if (age > Interval * SlowMemberDetector.Sustained)
        {
            _meter = new LatencyMeter();
            _samples.Clear();
        }

        if (await MeasureAsync(view, cancellationToken) is not { Count: > 0 } sample)
            return null;

        _samples.Add(sample);
        if (_samples.Count > SlowMemberDetector.Sustained)
            _samples.RemoveAt(0);

        var (now, published) = (time.GetUtcNow(), controlPlane.Status?.Etcd?.Latency);
        var movedAt = new[] { _movedAt, published?.LeaderMovedAt }.Max();
        var members = SlowMemberDetector.Judge(_samples, published);
        var successor = mayMove
            ? SlowMemberDetector.Successor(view.WithPublishedStatus(controlPlane.Status?.Etcd), _samples, movedAt, now)
            : null;

        // Record the time before the leadership transfer, because afterwards the operator on the new etcd leader's node takes over.
        _movedAt = successor is null ? _movedAt : now;
        if (successor is not null || SlowMemberDetector.IsNews(members, published, now))
        {
            var status = new EtcdLatencyStatus
            {
                ObservedAt = now,
                LeaderMovedAt = successor is null ? null : now,
                Members = members,
            };
            await publish(status, cancellationToken);
        }

        return successor is null
            ? null
            : new MaintenanceStep.MoveLeader(view.Leader!.Id, successor.Id, successor.Info.Display)
            {
                Reason = $"{view.Leader.Info.Display} is slow",
            };
    }

    private async Task<IReadOnlyList<EtcdMemberLatency>> MeasureAsync(ClusterView view, CancellationToken cancellationToken)
    {
        var voters = view
            .Voters.Where(voter => voter.Status is not null)
            .OrderBy(voter => voter.Info.Name, StringComparer.Ordinal)
            .ToList();
        var series = await Task.WhenAll(voters.Select(voter => read(voter, cancellationToken)));
        var stalls = SlowMemberDetector.OwnStalls(await Task.WhenAll(voters.Select(voter => probe(voter, cancellationToken))));
        _measured = time.GetTimestamp();
        return
        [
            .. voters
                .Select((voter, at) => _meter.Next(voter, series[at], view) is { } one ? one with { StallMilliseconds = stalls[at] } : null)
                .OfType<EtcdMemberLatency>(),
        ];
    }
}
