using Cpctl.Api.Contract.Configuration;
using Cpctl.Bootstrap.Install;
using Cpctl.Bootstrap.Nodes;
using Cpctl.NodeLocal.Phases;

namespace Cpctl.Recovery.Quorum.Phases;

/// <summary>
/// The phase of a recovery that moves the static pod manifests back into the kubelet's directory and waits until the API serves.
/// </summary>
internal sealed class StartStaticPodsPhase(RecoveryContext recovery) : IPhase
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(10);

    public string Name => RecoverPhaseNames.Start;

    public async Task RunAsync(IPhaseProgress progress, CancellationToken cancellationToken)
    {
        new StoppedManifests(recovery.Paths, recovery.Files).PutBack();
        using var etcd = EtcdConnection.Connect(EtcdConnection.LocalUrl, recovery.Paths);
        using var api = LocalApi.Connect(recovery.Paths, recovery.Time);
        await recovery
            .Wait(ComponentNames.Etcd, ComponentNames.ApiServer)
            .UntilAsync(
                "the API server to serve",
                Limit,
                async token =>
                    await EtcdConnection.FaultAsync(etcd.Member, token) is not null
                        ? await recovery.DescribeAsync(ComponentNames.Etcd, token)
                    : await LocalApi.FaultAsync(api, token) is not null ? await recovery.DescribeAsync(ComponentNames.ApiServer, token)
                    : null,
                progress.Report,
                "Correct the problem that its log shows, then run the same command again to continue. "
                    + "The agent does the remaining work even without this command.",
                cancellationToken
            );
    }
}
