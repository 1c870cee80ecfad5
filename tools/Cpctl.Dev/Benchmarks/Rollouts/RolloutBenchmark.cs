using Cpctl.Dev.Benchmarks.Installs;
using Cpctl.DevCluster;
using Cpctl.DevCluster.Clusters;
using Cpctl.DevCluster.Load;
using Cpctl.DevCluster.Nodes;

namespace Cpctl.Dev.Benchmarks.Rollouts;

/// <summary>
/// Rolls out setting changes under load. Measures the time until every node runs them, and the effect on API and etcd clients.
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
                    scenario.MeasureAsync(nodes, balancer, load, cancellationToken)
                )
            );
        }
    }
}
