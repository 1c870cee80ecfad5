using Cpctl.Cli.Services;
using Cpctl.Cli.Terminal;
using Cpctl.Machines.Pools;
using Cpctl.StaticPods.NodeObjects;

namespace Cpctl.Cli.Node;

/// <summary><c>cpctl node pool</c> and <c>describe</c>: assign a node to a NodePool, and show its effective settings.</summary>
internal sealed class NodePoolHandler(CliServices services, ClusterTarget kubeconfig)
{
    /// <param name="pool">Null removes the node from its pool.</param>
    public async Task AssignAsync(string name, string? pool, bool dryRun, CancellationToken cancellationToken)
    {
        using var api = ClusterConnection.Open(services, kubeconfig);
        await new NodePoolAssigner(api).ChangeAsync(name, pool, dryRun, cancellationToken);
        var verb = dryRun ? "would belong" : "belongs";
        await services.Console.Out.WriteLineAsync(
            pool is null
                ? $"{name} {verb} to no NodePool, and returns to the settings of the cluster"
                : $"{name} {verb} to NodePool {pool}; `kubectl get nodepool {pool}` shows when it has the pool's settings"
        );
    }

    public async Task DescribeAsync(string name, OutputFormat format, CancellationToken cancellationToken)
    {
        using var api = ClusterConnection.Open(services, kubeconfig);
        var description = await NodeDescription.ReadAsync(api, name, cancellationToken);
        services.Console.WriteResult(format, description, NodeDescriptionFormatter.Write, NodeDescriptionFormatter.ToJson);
    }
}
