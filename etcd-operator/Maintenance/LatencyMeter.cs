using System.Globalization;
using Cpctl.Api.Contract.Resources;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Observation;

namespace Cpctl.Etcd.Maintenance;

/// <summary>
/// Derives the latency of each voter's disk and network from etcd's own histograms. Timing requests would favour the member on this node,
/// and reads do not wait for a disk.
/// </summary>
public sealed class LatencyMeter
{
    /// <summary>The latency at which an etcd member counts as slow. It equals etcd's default heartbeat interval.</summary>
    public const int SlowMilliseconds = 100;

    private const string Sync = "etcd_disk_wal_fsync_duration_seconds";
    private const string RoundTrip = "etcd_network_peer_round_trip_time_seconds";

    private readonly Dictionary<(ulong Member, string Series), (double Sum, double Count, double? Mean)> _last = [];

    /// <summary>The name prefixes of the Prometheus series from which <see cref="Next"/> computes a voter's latency.</summary>
    public static IReadOnlyList<string> Prefixes { get; } = [$"{Sync}_sum", $"{Sync}_count", $"{RoundTrip}_sum", $"{RoundTrip}_count"];

    /// <summary>
    /// Computes the voter's latency since its metrics were last read; null until it has synced its log between two readings.
    /// </summary>
    public EtcdMemberLatency? Next(ObservedMember voter, IReadOnlyDictionary<string, double> series, ClusterView view)
    {
        var disk = Mean(voter.Id, series, Sync, "");
        var roundTrips = view
            .Voters.Where(peer => peer.Id != voter.Id)
            .Select(peer => Mean(voter.Id, series, RoundTrip, string.Create(CultureInfo.InvariantCulture, $"{{To=\"{peer.Id:x}\"}}")))
            .OfType<double>()
            .Order()
            .ToList();
        return disk is not { } seconds
            ? null
            : new EtcdMemberLatency
            {
                Name = voter.Info.Display,
                Id = MemberId.ToText(voter.Id),
                DiskMilliseconds = Milliseconds(seconds),
                NetworkMilliseconds = Milliseconds(roundTrips.Take(view.Quorum - 1).LastOrDefault()),
            };
    }

    /// <summary>An etcd member's mean WAL fsync time since its start; null if the metrics contain no fsync.</summary>
    public static int? DiskMillisecondsSinceStart(IReadOnlyDictionary<string, double> series) =>
        series.TryGetValue($"{Sync}_sum", out var sum) && series.GetValueOrDefault($"{Sync}_count") is > 0 and var count
            ? Milliseconds(sum / count)
            : null;

    private static int Milliseconds(double seconds) => (int)Math.Ceiling(Math.Clamp(seconds, 0, 3600) * 1000);

    /// <summary>
    /// The mean of a histogram's new observations. Without any, the previous mean stays: etcd records a round trip only every 30 seconds.
    /// </summary>
    private double? Mean(ulong member, IReadOnlyDictionary<string, double> series, string name, string labels)
    {
        if (!series.TryGetValue($"{name}_sum{labels}", out var sum) || !series.TryGetValue($"{name}_count{labels}", out var count))
            return null;

        var key = (member, name + labels);
        double? mean = null;

        // Use the previous reading only if the counters have not decreased: a restarted etcd member counts from zero again.
        if (_last.TryGetValue(key, out var last) && count >= last.Count && sum >= last.Sum)
            mean = count > last.Count ? (sum - last.Sum) / (count - last.Count) : last.Mean;
        _last[key] = (sum, count, mean);
        return mean;
    }
}
