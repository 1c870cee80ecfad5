using Cpctl.Dev.Benchmarks.Measuring;
using Cpctl.DevCluster;
using Cpctl.DevCluster.Clusters;

namespace Cpctl.Dev.Benchmarks.Backups;

/// <summary>
/// Compares cpctl's backup commands with etcd's own tools on a one-node cluster, alternating within one run. It measures creating and
/// inspecting a backup, and the latency of a client that writes meanwhile. Only the ratios carry over to other machines.
/// </summary>
internal sealed class BackupBenchmark(string? version, IReadOnlyList<int> sizes, int rounds, int writesPerSecond, Progress progress)
{
    private const string Snapshot = FilledCluster.Snapshot;
    private const string Bundle = FilledCluster.Bundle;
    private const string Forget = $"sync {Snapshot} && dd if={Snapshot} iflag=nocache count=0 status=none";

    public async Task<int> RunAsync(CancellationToken cancellationToken)
    {
        var toolchain = await Toolchain.PrepareAsync(version, progress, cancellationToken);
        using var cluster = new Cluster(ClusterSettings.Benchmark, progress);
        var report = new List<string>();
        try
        {
            using var filled = await FilledCluster.InstallAsync(cluster, toolchain, progress, cancellationToken);
            foreach (var size in sizes.Order())
            {
                await filled.GrowToAsync(size, cancellationToken);
                var turns = await BackupTurns.TakeAsync(filled, Contenders(filled), rounds, writesPerSecond, progress, cancellationToken);
                report.AddRange(Lines(turns, filled));
            }
        }
        finally
        {
            await cluster.RemoveAsync(CancellationToken.None);
        }
        Console.WriteLine($"{toolchain.Versions}, {toolchain.CpctlImage!.Name}; medians of {rounds} rounds in turns");
        report.ForEach(Console.WriteLine);
        return 0;
    }

    private IReadOnlyList<string> Lines(BackupTurns turns, FilledCluster filled)
    {
        return
        [
            "",
            $"a snapshot of {turns.SnapshotBytes / 1e6:0} MB",
            .. ComparisonTable.Lines([
                .. turns
                    .Turns.GroupBy(turn => turn.Contender)
                    .Select(own => (own.Key, (IReadOnlyList<MeasuredCommand>)[.. own.Select(turn => turn.Cost)])),
            ]),
            $"  {$"a client that writes {writesPerSecond} times a second", -48} {WriteLatency.Head}",
            Line("  at rest", turns.AtRest),
            Line($"  during {filled.Save.Name}", turns.During(turns.Of(filled.Save))),
            Line("  during cpctl backup create", turns.During(turns.Of(filled.Create))),
        ];

        static string Line(string what, WriteLatency? latency) => $"  {what, -48} {latency}";
    }

    private static IReadOnlyList<Contender> Contenders(FilledCluster filled) =>
        [
            filled.Save,
            filled.Create,
            new("etcdutl snapshot status", "look", ["etcdutl", "snapshot", "status", Snapshot], $"cat {Snapshot} > /dev/null"),
            new("cpctl backup inspect, with the SHA-256", "look", ["cpctl", "backup", "inspect", Snapshot]),
            new("etcdutl snapshot status, not in the page cache", "cold", ["etcdutl", "snapshot", "status", Snapshot], Forget),
            new("cpctl backup inspect, not in the page cache", "cold", ["cpctl", "backup", "inspect", Snapshot], Forget),
            new(
                "cpctl backup verify of the encrypted bundle",
                "verify",
                ["cpctl", "backup", "verify", Bundle, "--identity", FilledCluster.Key]
            ),
        ];
}
