using Cpctl.Agent.Slots;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.Install.Endpoint;
using Cpctl.Bootstrap.Install.Phases;
using Cpctl.Bootstrap.Preflight;
using Cpctl.NodeLocal.Cri;
using Cpctl.NodeLocal.Host;
using Cpctl.NodeLocal.Phases;

namespace Cpctl.Bootstrap.Install;

/// <summary>Runs the phases that turn a bare machine into the first node of a self-hosted control plane.</summary>
public sealed class BootstrapSequence(NodeServices services, ICri cri)
{
    /// <returns>The closing message for the user.</returns>
    public async Task<string> RunAsync(
        BootstrapRequestResolver.BootstrapInput request,
        IPhaseProgress progress,
        CancellationToken cancellationToken
    )
    {
        using var journal = await InstallPreflightPhase.PassAsync(request.Record, services, progress, () =>
            CheckAsync(request, progress, cancellationToken)
        );
        using var installation = new InstallContext(request.Record, journal, services.Paths, services.Host, cri, services.Time)
        {
            Provided = request.Provided,
            RegistryCredentials = request.RegistryCredentials,
            SourcedFiles = request.Record.Objects.FilesFor(request.Record.ControlPlane.Spec).Files,
        };
        var slots = new ApiServerPortSwitch(services.Paths, services.Time);
        var guard = new SharedEndpointGuard(installation, slots);
        var objects = new ObjectsPhase(installation, guard);
        await using var holder = BootstrapVirtualIPHolder.Begin(installation, progress.Warn);
        await using var etcd = new EtcdPhase(installation);
        await new PhaseRunner(journal, progress).RunAsync(
            [
                new CertificatesPhase(installation),
                new KubeletPhase(installation),
                etcd,
                new ApiServerPhase(installation, slots),
                objects,
                new WaitForAgentPhase(installation),
                new WaitForFirstRevisionPhase(installation),
                new EtcdHandOverPhase(installation),
                new VerifyInstallPhase(installation, guard),
            ],
            cancellationToken
        );

        // Archive the saved settings last, because a resumed installation needs them until the journal marks it as finished.
        SavedBootstrapSettings.Retire(services.Paths, services.Time);
        return NextStepsMessage.Text(installation, objects.Token);
    }

    /// <summary>Runs the preflight checks without changing the machine.</summary>
    public Task<PreflightReport> PreflightAsync(BootstrapRequestResolver.BootstrapInput request, CancellationToken cancellationToken) =>
        PreflightRunner
            .Standard(services.Host, cri, services.Time)
            .RunAsync(InstallPreflightInputBuilder.Subject(request, services.Paths), cancellationToken);

    private async Task CheckAsync(
        BootstrapRequestResolver.BootstrapInput request,
        IPhaseProgress progress,
        CancellationToken cancellationToken
    )
    {
        var report = await PreflightAsync(request, cancellationToken);
        foreach (var warning in report.Warnings)
            progress.Warn($"{warning.What} ({warning.Remedy})");
        report.ThrowIfBlocked();
        if (request.IsResumed)
            return;

        // Look for another cluster at the API endpoint. Skip that for an unclaimed virtual IP, where connecting takes seconds to fail.
        var spec = request.Record.ControlPlane.Spec;
        var taken = BootstrapVirtualIPHolder.RefuseTakenAsync(request.Record, services.Time, cancellationToken);
        await taken.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (
            !taken.IsCompletedSuccessfully
            || !spec.VirtualAddresses.Any(address => spec.ControlPlaneEndpoint == $"{address}:{ComponentPorts.ApiServer}")
        )
        {
            await SharedEndpointGuard.RefuseOccupiedAsync(request.Record, cancellationToken);
        }

        await taken;
    }
}
