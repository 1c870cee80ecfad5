using Cpctl.DevCluster;
using Cpctl.DevCluster.Clusters;
using Cpctl.DevCluster.Nodes;

namespace Cpctl.Dev.Benchmarks.Installs;

/// <summary>New nodes for a measurement, in place of those of the one before; a load balancer where there are several.</summary>
internal static class FreshNodes
{
    public static async Task<IReadOnlyList<Node>> AddAsync(
        Cluster cluster,
        Toolchain toolchain,
        int size,
        Progress progress,
        CancellationToken cancellationToken
    )
    {
        await cluster.RemoveAsync(cancellationToken);
        if (size > 1)
            await cluster.AddLoadBalancerAsync(toolchain, cancellationToken);
        var nodes = new List<Node>();
        for (var number = 1; number <= size; number++)
            nodes.Add(await cluster.AddNodeAsync($"cp{number}", toolchain, cancellationToken: cancellationToken));
        progress.Say($"{size} fresh node(s)");
        return nodes;
    }
}
