using System.Diagnostics;
using Cpctl.Dev.Benchmarks.Installs;
using Cpctl.DevCluster;
using Cpctl.DevCluster.Clusters;
using Cpctl.DevCluster.Load;
using Cpctl.DevCluster.Nodes;

namespace Cpctl.Dev.Benchmarks.Rollouts;

/// <summary>
/// Changed settings under load: how long until every node runs them, and what clients notice on every way to the API and through etcd.
/// </summary>
internal sealed class RolloutBenchmark(
    string? version,
    IReadOnlyList<int> sizes,
    bool isExisting,
    IReadOnlyCollection<string> names,
    LoadOptions load,
    Progress progress
)
{
    private static readonly TimeSpan Rest = TimeSpan.FromSeconds(10);

    public async Task<int> RunAsync(CancellationToken cancellationToken)
    {
        var toolchain = await Toolchain.PrepareAsync(version, progress, cancellationToken);
        var report = new RolloutReport(Console.Out, toolchain);
        if (isExisting)
        {
            using var cluster = new Cluster(ClusterSettings.Development, progress);
            await MeasureAsync(cluster, await cluster.NodesAsync(cancellationToken), report, cancellationToken);
        }
        else
        {
            foreach (var size in sizes)
                await MeasureFreshAsync(toolchain, size, report, cancellationToken);
        }
        return report.Write() ? 0 : 1;
    }

    private async Task MeasureFreshAsync(Toolchain toolchain, int size, RolloutReport report, CancellationToken cancellationToken)
    {
        using var cluster = new Cluster(ClusterSettings.Benchmark, progress);
        try
        {
            var nodes = await FreshNodes.AddAsync(cluster, toolchain, size, progress, cancellationToken);
            await new CpctlInstallation(cluster, toolchain, progress).InstallAsync(nodes, cancellationToken);
            await MeasureAsync(cluster, nodes, report, cancellationToken);
        }
        finally
        {
            await cluster.RemoveAsync(CancellationToken.None);
        }
    }

    private async Task MeasureAsync(Cluster cluster, IReadOnlyList<Node> nodes, RolloutReport report, CancellationToken cancellationToken)
    {
        var balancer = await cluster.LoadBalancer.ExistsAsync(cancellationToken) ? cluster.LoadBalancer.Address : null;
        foreach (var scenario in RolloutScenario.All.Where(one => names.Contains(one.Name) && (nodes.Count > 1 || !one.NeedsPeers)))
        {
            report.Add(
                nodes.Count,
                await progress.StepAsync($"{nodes.Count} node(s), {scenario.What}", () =>
                    MeasureAsync(nodes, balancer, scenario, cancellationToken)
                )
            );
        }
    }

    private async Task<RolloutMeasurement> MeasureAsync(
        IReadOnlyList<Node> nodes,
        string? balancer,
        RolloutScenario scenario,
        CancellationToken cancellationToken
    )
    {
        await using var clients = await ClusterLoad.StartAsync(nodes, balancer, load, cancellationToken);
        var warm = clients.Clock.Now;
        await Task.Delay(Rest, TimeProvider.System, cancellationToken);
        var begin = clients.Clock.Now;
        var watch = Stopwatch.StartNew();
        await scenario.RunAsync(nodes, cancellationToken);
        var took = watch.Elapsed;

        // What was started first may still be draining: clients notice the end of it too.
        await Task.Delay(Rest, TimeProvider.System, cancellationToken);
        return new RolloutMeasurement(scenario.What, took, clients.Seen(warm, begin), await clients.StopAsync(begin, cancellationToken));
    }
}
