using Cpctl.DevCluster.Load;
using Cpctl.DevCluster.Nodes;

namespace Cpctl.Dev.Benchmarks.Rollouts;

/// <summary>What one change of a running control plane took, and what clients saw of it.</summary>
/// <param name="What">The change.</param>
/// <param name="Took">From the change until every node had committed it.</param>
/// <param name="AtRest">The clients' results just before the change, as a baseline for gaps that the host itself causes.</param>
/// <param name="During">The clients' results from the start of the change until the load was stopped and verified.</param>
internal sealed record RolloutMeasurement(string What, TimeSpan Took, LoadReport AtRest, LoadReport During)
{
    private static readonly TimeSpan Rest = TimeSpan.FromSeconds(10);

    /// <summary>
    /// The etcd writes per second before the change. It is below the requested rate when the load alone saturates the host.
    /// </summary>
    public double EtcdWritesAtRest => AtRest.Etcd.Requests / Rest.TotalSeconds;

    /// <summary>Starts clients, lets them work for a while, makes the change, and verifies what they wrote.</summary>
    /// <param name="nodes">Those that the clients use.</param>
    /// <param name="balancer">The load balancer's address; null for none.</param>
    public static async Task<RolloutMeasurement> TakeAsync(
        string what,
        IReadOnlyList<Node> nodes,
        string? balancer,
        LoadOptions load,
        Func<Task> change,
        CancellationToken cancellationToken
    )
    {
        await using var clients = await ClusterLoad.StartAsync(nodes, balancer, load, cancellationToken);
        var warm = clients.Clock.Now;
        await Task.Delay(Rest, TimeProvider.System, cancellationToken);
        var begin = clients.Clock.Now;
        await change();
        var took = clients.Clock.Now - begin;

        // Keep measuring: a replaced API server may still be draining, and its exit affects clients too.
        await Task.Delay(Rest, TimeProvider.System, cancellationToken);
        return new RolloutMeasurement(what, took, clients.Seen(warm, begin), await clients.StopAsync(begin, cancellationToken));
    }
}
