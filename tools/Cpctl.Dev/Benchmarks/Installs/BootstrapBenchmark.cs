using Cpctl.Dev.Benchmarks.Measuring;
using Cpctl.Dev.Benchmarks.Timelines;
using Cpctl.DevCluster;
using Cpctl.DevCluster.Clusters;

namespace Cpctl.Dev.Benchmarks.Installs;

/// <summary>
/// Times the first install of one and of three nodes with kubeadm and then cpctl, each on fresh nodes. Only the ratios carry over to other
/// machines.
/// </summary>
internal sealed class BootstrapBenchmark(string? version, IReadOnlyList<int> sizes, bool baselineOnly, Progress progress)
{
    public async Task<int> RunAsync(CancellationToken cancellationToken)
    {
        await KubeadmBaseline.CheckAsync(version, progress, cancellationToken);
        var toolchain = await Toolchain.PrepareAsync(version, progress, cancellationToken, withCpctl: !baselineOnly);
        using var cluster = new Cluster(ClusterSettings.Benchmark, progress);
        var report = new BootstrapReport(Console.Out);
        try
        {
            foreach (var size in sizes)
                await MeasureAsync(cluster, toolchain, size, report, cancellationToken);
        }
        finally
        {
            await cluster.RemoveAsync(CancellationToken.None);
        }
        report.Write(toolchain);
        return 0;
    }

    private async Task MeasureAsync(
        Cluster cluster,
        Toolchain toolchain,
        int size,
        BootstrapReport report,
        CancellationToken cancellationToken
    )
    {
        var nodes = await FreshNodes.AddAsync(cluster, toolchain, size, progress, cancellationToken);
        var baseline = await new KubeadmBaseline(cluster, toolchain, progress).InstallAsync(nodes, cancellationToken);
        if (baselineOnly)
        {
            report.Add(size, baseline, null, [], []);
            return;
        }
        nodes = await FreshNodes.AddAsync(cluster, toolchain, size, progress, cancellationToken);
        var product = await new CpctlInstallation(cluster, toolchain, progress).InstallAsync(nodes, cancellationToken);
        var timeline = await PhaseTimeline.ReadAsync(nodes[0], cancellationToken);
        var cost = await progress.StepAsync("measuring the agent and the operator at rest", () =>
            ProcessCost.MeasureAsync(nodes[0], cancellationToken)
        );
        report.Add(size, baseline, product, timeline, cost);
    }
}
