using System.Globalization;
using Cpctl.DevCluster.Engine;

namespace Cpctl.DevCluster.Clusters;

/// <summary>
/// The clusters of the end-to-end tests. CPCTL_TEST_PREFIX and CPCTL_TEST_SUBNETS (first two parts) let a second run use the same machine.
/// </summary>
public static class TestClusters
{
    /// <summary>The number of a test program among those that one run starts side by side. Each has its own names and networks.</summary>
    public const string LaneVariable = "CPCTL_TEST_LANE";

    public const int MostLanes = 8;

    private const int NetworksOfALane = 20;

    private static readonly Dictionary<string, (int Network, string PodPrefix)> Ranges = new(StringComparer.Ordinal)
    {
        ["test"] = (6, "10.246"),
        ["fresh"] = (7, "10.245"),
        ["registry"] = (9, "10.248"),
        ["single"] = (10, "10.249"),
        ["life"] = (11, "10.250"),
        ["hostnet"] = (12, "10.251"),
        ["outside"] = (19, "10.239"),
    };

    public static ClusterSettings Shared { get; } = Of("test");

    public static ClusterSettings Fresh { get; } = Of("fresh");

    public static ClusterSettings Registry { get; } = Of("registry");

    public static ClusterSettings SingleNode { get; } = Of("single");

    public static ClusterSettings Lifecycle { get; } = Of("life");

    public static ClusterSettings HostNetworking { get; } = Of("hostnet");

    /// <summary>A second network, which the nodes of the others must not reach.</summary>
    public static ClusterSettings Outside { get; } = Of("outside");

    /// <summary>Removes the nodes of a run that was killed. They start again with the engine, and would slow down the next run.</summary>
    public static async Task RemoveAsync(Progress progress, CancellationToken cancellationToken)
    {
        await ContainerEngine.EnsureAsync(progress, cancellationToken);
        foreach (var settings in Enumerable.Range(0, MostLanes).SelectMany(lane => Ranges.Keys.Select(name => Of(name, lane))))
        {
            using var cluster = new Cluster(settings, progress);
            await cluster.RemoveAsync(cancellationToken);
        }
    }

    private static ClusterSettings Of(string name) =>
        Of(name, int.Parse(DevPaths.Variable(LaneVariable) ?? "0", CultureInfo.InvariantCulture));

    private static ClusterSettings Of(string name, int lane)
    {
        var run = (DevPaths.Variable("CPCTL_TEST_PREFIX")?.TrimEnd('-') ?? "cpctl") + (lane == 0 ? "" : $"{lane}");
        var network = Ranges[name].Network + (lane * NetworksOfALane);
        return new(
            $"{run}-{name}",
            $"{run}-{name}-",
            $"{DevPaths.Variable("CPCTL_TEST_SUBNETS") ?? "172.30"}.{network}",
            Ranges[name].PodPrefix
        );
    }
}
