using Cpctl.DevCluster.Engine;

namespace Cpctl.DevCluster.Clusters;

/// <summary>
/// The clusters of the end-to-end tests. CPCTL_TEST_PREFIX and CPCTL_TEST_SUBNETS (first two parts) let a second run use the same machine.
/// </summary>
public static class TestClusters
{
    public static ClusterSettings Shared { get; } = Of("test", 6, "10.246");

    public static ClusterSettings Fresh { get; } = Of("fresh", 7, "10.245");

    public static ClusterSettings Registry { get; } = Of("registry", 9, "10.248");

    public static ClusterSettings SingleNode { get; } = Of("single", 10, "10.249");

    public static ClusterSettings Lifecycle { get; } = Of("life", 11, "10.250");

    public static ClusterSettings HostNetworking { get; } = Of("hostnet", 12, "10.251");

    /// <summary>A second network, which the nodes of the others must not reach.</summary>
    public static ClusterSettings Outside { get; } = Of("outside", 19, "10.239");

    /// <summary>Removes the nodes of a run that was killed. They start again with the engine, and would slow down the next run.</summary>
    public static async Task RemoveAsync(Progress progress, CancellationToken cancellationToken)
    {
        await ContainerEngine.EnsureAsync(progress, cancellationToken);
        foreach (var settings in new[] { Shared, Fresh, Registry, SingleNode, Lifecycle, HostNetworking, Outside })
        {
            using var cluster = new Cluster(settings, progress);
            await cluster.RemoveAsync(cancellationToken);
        }
    }

    private static ClusterSettings Of(string name, int network, string podPrefix)
    {
        var run = DevPaths.Variable("CPCTL_TEST_PREFIX")?.TrimEnd('-') ?? "cpctl";
        return new($"{run}-{name}", $"{run}-{name}-", $"{DevPaths.Variable("CPCTL_TEST_SUBNETS") ?? "172.30"}.{network}", podPrefix);
    }
}
