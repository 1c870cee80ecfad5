using Cpctl.DevCluster;
using Cpctl.DevCluster.Clusters;
using Cpctl.DevCluster.Nodes;

namespace Cpctl.Dev.Benchmarks.Installs;

/// <summary>Replaces a cluster's nodes with new ones for a measurement, and adds a load balancer if there are several.</summary>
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
