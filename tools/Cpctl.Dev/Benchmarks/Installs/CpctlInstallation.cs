using System.Diagnostics;
using Cpctl.DevCluster;
using Cpctl.DevCluster.Clusters;
using Cpctl.DevCluster.Installation;
using Cpctl.DevCluster.Nodes;

namespace Cpctl.Dev.Benchmarks.Installs;

/// <summary>
/// Times an install with cpctl: `cpctl bootstrap` including its handover, then `cpctl join` on all other nodes in parallel.
/// </summary>
internal sealed class CpctlInstallation(Cluster cluster, Toolchain toolchain, Progress progress)
{
    public async Task<TimeSpan> InstallAsync(IReadOnlyList<Node> nodes, CancellationToken cancellationToken)
    {
        var installer = new Installer(cluster, toolchain, progress);
        await installer.ConfigureAsync(nodes[0], change: null, cancellationToken);
        var watch = Stopwatch.StartNew();
        await installer.RunBootstrapAsync(nodes[0], cancellationToken);
        if (nodes.Count > 1)
            await installer.JoinAsync(nodes[0], nodes.Skip(1), cancellationToken: cancellationToken);
        return watch.Elapsed;
    }
}
