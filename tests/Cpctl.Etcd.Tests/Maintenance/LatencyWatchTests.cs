using Cpctl.Api.Contract.Resources;
using Cpctl.Etcd.Maintenance;
using Cpctl.Etcd.Observation;
using Cpctl.Etcd.Tests.Membership;
using Microsoft.Extensions.Time.Testing;

namespace Cpctl.Etcd.Tests.Maintenance;

[Trait("Category", "Unit")]
public sealed class LatencyWatchTests
{
    private readonly FakeTimeProvider _time = new();
    private readonly ControlPlane _cluster = new() { Status = new() { Etcd = new() } };
    private readonly Dictionary<ulong, Dictionary<string, double>> _series = new()
    {
        [1] = [],
        [2] = [],
        [3] = [],
    };
    private readonly Dictionary<ulong, LatencyWatch> _watches = [];
    private readonly List<string> _moves = [];
    private ulong _leader = 1;
    private int _writes;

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
            _time.Advance(TimeSpan.FromSeconds(15));
            foreach (var (id, series) in _series)
            {
                Add(series, "etcd_disk_wal_fsync_duration_seconds", "", disk(id));
                foreach (var peer in _series.Keys.Where(peer => peer != id))
                    Add(series, "etcd_network_peer_round_trip_time_seconds", $"{{To=\"{peer}\"}}", roundTrip?.Invoke(id, peer) ?? 0);
            }

            _watches.TryAdd(_leader, new LatencyWatch(ReadAsync, PublishAsync, _time));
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

    /// <summary>Keeps a field without a value, as a merge patch does.</summary>
    private Task PublishAsync(EtcdLatencyStatus latency, CancellationToken cancellationToken)
    {
        var etcd = _cluster.Status!.Etcd!;
        etcd.Latency = latency with { LeaderMovedAt = latency.LeaderMovedAt ?? etcd.Latency?.LeaderMovedAt };
        _writes++;
        return Task.CompletedTask;
    }
}
