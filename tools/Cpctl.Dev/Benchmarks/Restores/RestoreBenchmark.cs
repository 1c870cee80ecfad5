using Cpctl.Dev.Benchmarks.Backups;
using Cpctl.DevCluster;
using Cpctl.DevCluster.Clusters;

namespace Cpctl.Dev.Benchmarks.Restores;

/// <summary>
/// Measures `cpctl restore` of a lost one-node cluster on a bare node with another name and address: the time until the API answers a
/// client of the old cluster, the time of each phase, and the creation of etcd's data directory compared with etcdutl.
/// </summary>
internal sealed class RestoreBenchmark(string? version, IReadOnlyList<int> sizes, int rounds, Progress progress)
{
    public async Task<int> RunAsync(CancellationToken cancellationToken)
    {
        var toolchain = await Toolchain.PrepareAsync(version, progress, cancellationToken);
        using var cluster = new Cluster(ClusterSettings.Benchmark, progress);
        var report = new List<string>();
        try
        {
            using var lost = await FilledCluster.InstallAsync(cluster, toolchain, progress, cancellationToken);
            using var backups = new HeldBackups(lost, cluster, toolchain, progress);
            await backups.MakeAsync(sizes, cancellationToken);
            foreach (var size in sizes.Order())
            {
                var runs = new List<RestoreRun>();
                for (var round = 1; round <= rounds; round++)
                    runs.Add((await backups.RestoreAsync(size, cancellationToken)).Run);
                report.AddRange(["", $"a snapshot of {backups.SnapshotBytes(size) / 1e6:0} MB", .. RestoreTable.Lines(runs)]);
            }
        }
        finally
        {
            await cluster.RemoveAsync(CancellationToken.None);
        }
        Console.WriteLine($"{toolchain.Versions}, {toolchain.CpctlImage!.Name}; medians of {rounds} rounds");
        report.ForEach(Console.WriteLine);
        return 0;
    }
}
