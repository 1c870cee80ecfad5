using Cpctl.Cli.Services;
using Cpctl.Cluster.Nodes.Requests;
using Cpctl.Cluster.Spares;
using Cpctl.KubeClient.Http;

namespace Cpctl.Cli.Node;

/// <summary><c>cpctl node remove</c>, <c>replace</c>, <c>promote</c>, <c>demote</c>, <c>restart</c> and <c>reboot</c>.</summary>
internal sealed class NodeActionHandler(CliServices services, ClusterTarget kubeconfig, bool dryRun, bool wait)
{
    /// <returns>The exit code: 1 when, with <paramref name="evict"/>, the keys that the node held can't be rotated now.</returns>
    public async Task<int> RemoveAsync(string name, bool evict, bool skipDrain, CancellationToken cancellationToken)
    {
        using var api = ClusterConnection.Open(services, kubeconfig);
        return (int)await Removal(api, skipDrain).RemoveAsync(name, evict, dryRun, wait, cancellationToken);
    }

    public async Task<int> ReplaceAsync(string old, string next, bool skipDrain, CancellationToken cancellationToken)
    {
        using var api = ClusterConnection.Open(services, kubeconfig);
        return (int)await Removal(api, skipDrain).ReplaceAsync(old, next, dryRun, wait, cancellationToken);
    }

    public async Task ChangeRoleAsync(string name, string role, CancellationToken cancellationToken)
    {
        using var api = ClusterConnection.Open(services, kubeconfig);
        var request = new RoleChangeRequester(api, services.Time, services.Console.Error);
        await services.Console.Out.WriteLineAsync(await request.RunAsync(name, role, dryRun, wait, cancellationToken));
    }

    /// <param name="component">Null restarts all components.</param>
    public async Task RestartAsync(string name, string? component, CancellationToken cancellationToken)
    {
        using var api = ClusterConnection.Open(services, kubeconfig);
        var restart = new NodeRestartRequester(api, services.Time, services.Console.Error);
        await services.Console.Out.WriteLineAsync(await restart.RunAsync(name, component, dryRun, wait, cancellationToken));
    }

    public async Task RebootAsync(string[] names, bool skipDrain, bool cancel, CancellationToken cancellationToken)
    {
        using var api = ClusterConnection.Open(services, kubeconfig);
        var reboot = new NodeRebootRequester(api, services.Time, services.Console.Error);
        await services.Console.Out.WriteLineAsync(
            await (
                cancel
                    ? reboot.CancelAsync(names, dryRun, cancellationToken)
                    : reboot.RunAsync(names, skipDrain, dryRun, wait, cancellationToken)
            )
        );
    }

    private NodeRemovalRequester Removal(KubernetesClient api, bool skipDrain) =>
        new(api, services.Time, services.Console.Out, services.Console.Error) { SkipsDrain = skipDrain };
}
