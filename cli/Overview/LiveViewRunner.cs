using Cpctl.Api.Contract;
using Cpctl.Cli.Services;
using Cpctl.Overview.Views;

namespace Cpctl.Cli.Overview;

/// <summary>Runs a view of the cluster until the user interrupts it, which is its normal end.</summary>
internal static class LiveViewRunner
{
    public static Task<int> RunAsync(
        CliServices services,
        ClusterTarget kubeconfig,
        Func<LiveClusterOverview, CancellationToken, Task> show,
        CancellationToken cancellationToken
    ) => ClusterConnection.UseAsync(services, kubeconfig, async api =>
        {
            using var end = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            var cluster = new LiveClusterOverview(api, services.Time);
            var following = cluster.RunAsync(end.Token);

            // Wait for the API's first answer before taking over the screen, so that an RBAC denial can end the command with an error, and
            // a credential plugin can prompt for a login.
            await Task.WhenAny(following, cluster.NextAsync(LiveClusterOverview.Connecting, end.Token));
            var showing = following.IsCompleted ? following : show(cluster, end.Token);
            var ended = await Task.WhenAny(following, showing);
            await end.CancelAsync();
            await Task.WhenAll(following, showing).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (!cancellationToken.IsCancellationRequested)
                await ended;
            return (int)ExitCode.Done;
        });
}
