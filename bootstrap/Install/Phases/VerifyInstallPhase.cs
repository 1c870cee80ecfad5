using Cpctl.Api.Contract.Configuration;
using Cpctl.Bootstrap.Install.Endpoint;
using Cpctl.Bootstrap.Nodes;
using Cpctl.NodeLocal.Phases;

namespace Cpctl.Bootstrap.Install.Phases;

/// <summary>
/// Verifies that the API server is ready without the temporary etcd, that no older cluster shares its endpoint, and that the cluster's
/// status includes the node.
/// </summary>
public sealed class VerifyInstallPhase(InstallContext installation, SharedEndpointGuard guard) : IPhase
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(1);

    public string Name => PhaseNames.Done;

    public async Task RunAsync(IPhaseProgress progress, CancellationToken cancellationToken)
    {
        await installation
            .Wait(ComponentNames.ApiServer)
            .UntilAsync(
                "the API server to be ready",
                Limit,
                token => LocalApi.FaultAsync(installation.Api, token),
                progress.Report,
                "Check `cpctl status`.",
                cancellationToken
            );
        await guard.WatchForOtherClusterAsync(progress.Report, cancellationToken);
        await NewNodeStatusWaiter.WaitAsync(
            installation.Api,
            installation.Node.Name,
            installation.Polling,
            installation.Time,
            progress,
            cancellationToken
        );
    }
}
