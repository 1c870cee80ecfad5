using Cpctl.Agent.Slots;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Bootstrap.Nodes;
using Cpctl.NodeLocal.Phases;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.Bootstrap.Install.Phases;

/// <summary>Redirects port 6443 to the first API server, unless a redirect exists, and waits until the API accepts objects.</summary>
public sealed class ApiServerPhase(InstallContext installation, IApiServerPortSwitch slots) : IPhase
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(5);

    public string Name => PhaseNames.ApiServer;

    public async Task RunAsync(IPhaseProgress progress, CancellationToken cancellationToken)
    {
        // Redirect port 6443 to the first API server's port if no redirect exists, as after a reboot. Skip this once the temporary etcd has
        // been replaced: from then on the agent manages the redirect, and may have pointed it at a newer API server.
        var podName = StaticPod.ApiServer.PodName(installation.Revision.ComponentRevisions[ComponentNames.ApiServer]);
        if (
            !installation.IsHandedOver
            && File.Exists(installation.Paths.Manifest(podName))
            && await slots.CurrentAsync(cancellationToken) is null
        )
        {
            await slots.RedirectAsync(FirstNodeFiles.SlotPort, cancellationToken);
        }

        installation.Api = LocalApi.Connect(installation.Paths, installation.Time);
        await installation
            .Wait(ComponentNames.ApiServer)
            .UntilAsync(
                "the API server to be ready",
                Limit,
                async token =>
                    await FaultAsync(token) is not { } fault ? null
                    : installation.IsHandedOver ? fault
                    : await installation.Pods.DescribeAsync(podName, token),
                progress.Report,
                "Correct the problem that its log shows, then run the same command again.",
                cancellationToken
            );
    }

    /// <summary>
    /// Returns why the API server can't accept objects yet; null if it can. In a new cluster the server only has to reach etcd, so that
    /// cpctl can create its CRDs before the server gets busy with the default RBAC roles a second later. With restored data or a KMS, the
    /// server must be fully ready, because its startup can then outlast the next phase's retries.
    /// </summary>
    private Task<string?> FaultAsync(CancellationToken cancellationToken) =>
        installation is { Record.Restored: null, Signers.Encryption.KmsEndpoints.Count: 0 }
            ? LocalApi.StorageFaultAsync(installation.Api, cancellationToken)
            : LocalApi.FaultForAdministratorAsync(installation.Api, cancellationToken);
}
