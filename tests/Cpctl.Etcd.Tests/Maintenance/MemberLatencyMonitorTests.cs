using Cpctl.Api.Contract.Resources;
using Cpctl.Etcd.Maintenance;
using Cpctl.Etcd.Observation;
using Cpctl.Etcd.Tests.Membership;
using Microsoft.Extensions.Time.Testing;

namespace Cpctl.Etcd.Tests.Maintenance;

[Trait("Category", "Unit")]
public sealed class MemberLatencyMonitorTests
{
    private readonly FakeTimeProvider _time = new();
    private readonly ControlPlane _cluster = new() { Status = new() { Etcd = new() } };
    private readonly Dictionary<ulong, Dictionary<string, double>> _series = new()
    {
        [1] = [],
        [2] = [],
        [3] = [],
    };
    private readonly Dictionary<ulong, MemberLatencyMonitor> _watches = [];
    private readonly List<string> _moves = [];
    private ulong _leader = 1;
    private int _writes;
    private Func<ulong, int> _stall = _ => 0;
    private TimeSpan _pace = TimeSpan.FromSeconds(15);

    private IEnumerable<string> Slow =>
        _cluster.Status!.Etcd!.Latency!.Members.Where(member => member.IsSlow).Select(member => member.Name);

    [Theory]
    [InlineData(300, 20, 5, "cp3", "cp1")]
    [InlineData(5, 300, 5, "", "cp2")]
    [InlineData(400, 200, 300, "", "cp1 cp2 cp3")]
    [InlineData(60, 1, 1, "", "")]
    public async Task Observe_Disks_MoveOnlyALeaderThatIsSlowAndSlowerThanAPeer(int one, int two, int three, string moves, string slow)
    {
        await RunAsync(100, id => new[] { one, two, three }[id - 1]);

        Assert.Equal((moves, slow), (string.Join(' ', _moves), string.Join(' ', Slow)));
    }

    [Theory]
    [InlineData(330, 2, 1, "cp2", "cp1")]
    [InlineData(1, 330, 1, "", "cp2")]
    [InlineData(500, 200, 300, "", "")]
    [InlineData(60, 1, 1, "", "")]
    public async Task Observe_Stalls_CountOnlyWhereTheyStandOut(int one, int two, int three, string moves, string slow)
    {
        _stall = id => new[] { one, two, three }[id - 1];
        await RunAsync(100, id => id == 3 ? 9 : 2);

        Assert.Equal((moves, slow), (string.Join(' ', _moves), string.Join(' ', Slow)));
    }

    [Fact]
    public async Task Observe_LeaderBeginsToStall_MovesAfterFourQuickMeasurements()
    {
        await RunAsync(4, _ => 2);
        (_stall, _pace) = (id => id == 1 ? 330 : 1, TimeSpan.FromSeconds(5));

        await RunAsync(5, _ => 2);
        Assert.Empty(_moves);
        await RunAsync(1, _ => 2);
        Assert.Single(_moves);
    }

    [Fact]
    public async Task Observe_StallsWanderBetweenMembers_MoveNothing()
    {
        var round = 0;
        _stall = id => (int)id == 1 + (round++ / 9 % 3) ? 900 : 20;
        await RunAsync(100, _ => 2);

        Assert.Empty(_moves);
    }

    [Theory]
    [InlineData(0, 0)]
    [InlineData(120, 0)]
    [InlineData(120, 330)]
    public async Task Probe_AMember_CountsItsStallsAndNotTheNetwork(int roundTrip, int stall)
    {
        var requests = 0;
        var measuring = MemberProcessStallProbe.MeasureAsync(AskAsync, new SkippingTime(_time), TestContext.Current.CancellationToken);

        Assert.Equal(TimeSpan.FromMilliseconds(stall), await measuring);

        Task AskAsync(CancellationToken _)
        {
            _time.Advance(TimeSpan.FromMilliseconds(roundTrip + (requests++ % 2 == 0 ? stall : 0)));
            return Task.CompletedTask;
        }
    }

    [Fact]
    public async Task Observe_LeaderIsFarFromItsPeers_MovesAndBlamesOnlyIt()
    {
        await RunAsync(10, _ => 2, (from, to) => from == 1 || to == 1 ? 200 : 1);

        Assert.Equal(("cp2", "cp1"), (string.Join(' ', _moves), string.Join(' ', Slow)));
    }

    [Fact]
    public async Task Observe_ShortStalls_MoveNothing()
    {
        for (var stall = 0; stall < 5; stall++)
        {
            await RunAsync(1, _ => 2);
            await RunAsync(3, id => id == 1 ? 900 : 2);
        }

        await RunAsync(2, _ => 2);
        Assert.Empty(_moves.Concat(Slow));
    }

    [Fact]
    public async Task Observe_WhoeverLeadsIsSlow_MovesOnceInTenMinutes()
    {
        await RunAsync(40, id => id == _leader ? 300 : 2);
        Assert.Single(_moves);
    }

    [Fact]
    public async Task Observe_ANodeIsDisrupted_MovesOnlyAfterwards()
    {
        await RunAsync(10, id => id == 1 ? 300 : 2, mayMove: false);
        Assert.Empty(_moves);
        await RunAsync(1, id => id == 1 ? 300 : 2);
        Assert.Single(_moves);
    }

    [Fact]
    public async Task Observe_SmallChanges_AreWrittenEveryFiveMinutes()
    {
        var round = 0;
        await RunAsync(41, _ => 1 + (round++ % 7));
        Assert.Equal(2, _writes);
    }

    private static void Add(Dictionary<string, double> series, string name, string labels, int milliseconds)
    {
        series[$"{name}_sum{labels}"] = series.GetValueOrDefault($"{name}_sum{labels}") + (milliseconds / 1000.0);
        series[$"{name}_count{labels}"] = series.GetValueOrDefault($"{name}_count{labels}") + 1;
    }

    /// <summary>Measures every 15 seconds with the watch of whichever member leads, and carries its moves out.</summary>
    private async Task RunAsync(int rounds, Func<ulong, int> disk, Func<ulong, ulong, int>? roundTrip = null, bool mayMove = true)
    {
        for (var round = 0; round < rounds; round++)
        {
            _time.Advance(_pace);
            foreach (var (id, series) in _series)
            {
                Add(series, "etcd_disk_wal_fsync_duration_seconds", "", disk(id));
                foreach (var peer in _series.Keys.Where(peer => peer != id))
                    Add(series, "etcd_network_peer_round_trip_time_seconds", $"{{To=\"{peer}\"}}", roundTrip?.Invoke(id, peer) ?? 0);
            }

            _watches.TryAdd(_leader, new MemberLatencyMonitor(ReadAsync, ProbeAsync, PublishAsync, _time));
            var view = Views.Of([.. _series.Keys.Select(id => Views.Voter(id, _leader))]);
            if (await _watches[_leader].ObserveAsync(view, _cluster, mayMove, TestContext.Current.CancellationToken) is { } move)
            {
                _leader = move.To;
                _moves.Add(move.Name);
            }
        }
    }

    private Task<IReadOnlyDictionary<string, double>> ReadAsync(ObservedMember member, CancellationToken cancellationToken) =>
        Task.FromResult<IReadOnlyDictionary<string, double>>(_series[member.Id]);

    private Task<TimeSpan> ProbeAsync(ObservedMember member, CancellationToken cancellationToken) =>
        Task.FromResult(TimeSpan.FromMilliseconds(_stall(member.Id)));

    /// <summary>Keeps a field without a value, as a merge patch does.</summary>
    private Task PublishAsync(EtcdLatencyStatus latency, CancellationToken cancellationToken)
    {
        var etcd = _cluster.Status!.Etcd!;
        etcd.Latency = latency with { LeaderMovedAt = latency.LeaderMovedAt ?? etcd.Latency?.LeaderMovedAt };
        _writes++;
        return Task.CompletedTask;
    }

    /// <summary>A clock that reads another, and whose timers fire at once.</summary>
    private sealed class SkippingTime(TimeProvider inner) : TimeProvider
    {
        public override long TimestampFrequency => inner.TimestampFrequency;

        public override long GetTimestamp() => inner.GetTimestamp();

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            base.CreateTimer(callback, state, TimeSpan.Zero, period);
    }
}
