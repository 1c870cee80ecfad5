using Cpctl.Agent.Slots;
using Cpctl.Bootstrap.Install;
using Cpctl.Bootstrap.Install.Endpoint;
using Cpctl.Bootstrap.Install.Phases;
using Cpctl.Bootstrap.Preflight;
using Cpctl.Bootstrap.Preflight.Checks;
using Cpctl.Cluster.Nodes;
using Cpctl.Etcd.Client;
using Cpctl.NodeLocal.Cri;
using Cpctl.NodeLocal.Host;
using Cpctl.NodeLocal.Phases;
using Cpctl.Recovery.Restore.TakeOver;

namespace Cpctl.Recovery.Restore;

/// <summary>
/// Runs the phases that restore a backup on a bare machine as a single-node cluster. They are the phases of bootstrap, run with the
/// backup's keys and data.
/// </summary>
internal sealed class RestoreSequence(NodeServices services, ICri cri)
{
    /// <returns>The message for the user.</returns>
    public async Task<string> RunAsync(
        BootstrapRequestResolver.BootstrapInput request,
        IClusterRestoreSource cluster,
        IPhaseProgress progress,
        CancellationToken cancellationToken
    )
    {
        using var journal = await InstallPreflightPhase.PassAsync(request.Record, services, progress, () =>
            CheckAsync(request, cluster, progress.Warn, cancellationToken)
        );
        using var installation = new InstallContext(request.Record, journal, services.Paths, services.Host, cri, services.Time)
        {
            SourcedFiles = cluster.SourcedFiles,
        };
        var slots = new ApiServerPortSwitch(services.Paths, services.Time);
        var guard = new SharedEndpointGuard(installation, slots);
        var objects = new ObjectsPhase(installation, guard);
        await using var holder = BootstrapVirtualIPHolder.Begin(installation, progress.Warn);
        using var pool = new EtcdClientPool(EtcdCredentialFiles.Agent(services.Paths));
        await using var etcd = new EtcdPhase(installation);
        await new PhaseRunner(journal, progress).RunAsync(
            [
                new RestoreDataPhase(installation, cluster),
                new CertificatesPhase(installation),
                new KubeletPhase(installation),
                etcd,
                .. ReservingSubnets(installation, pool),
                new ApiServerPhase(installation, slots),
                new FailOpenWebhooksPhase(services.Paths, services.Time, isNewMachine: true),
                objects,
                new StartOperatorPhase(installation),
                new WaitForAgentPhase(installation),
                new WaitForFirstRevisionPhase(installation),
                new EtcdHandOverPhase(installation),
                .. TakingOver(installation, cluster, pool),
                new VerifyInstallPhase(installation, guard),
            ],
            cancellationToken
        );

        // Delete pods whose nodes no longer exist. This must run after --take-over has copied the running cluster's Nodes.
        var orphans = new OrphanedPodDeleter(installation.Api, services.Time);
        if (await orphans.DeleteAfterRestoreAsync(installation.Record.NodeName, cancellationToken) is { } warning)
            progress.Warn(warning);

        // Archive the restore's progress file last, because an unfinished restore can't be resumed without it.
        SavedBootstrapSettings.Retire(services.Paths, services.Time);
        var pause = cluster is OpenedBackup ? RestorePlanText.Pause(request.Record.ControlPlane.Spec.Backup) : null;
        return NextStepsMessage.Text(installation, objects.Token) + (pause is null ? "" : $"\nBackups are {pause}.\n");
    }

    private static IEnumerable<IPhase> ReservingSubnets(InstallContext installation, EtcdClientPool pool) =>
        installation.Record.Restored?.TakenOver is { } old ? [new ReservePodSubnetsPhase(installation, old, pool)] : [];

    private static IEnumerable<IPhase> TakingOver(InstallContext installation, IClusterRestoreSource cluster, EtcdClientPool pool) =>
        installation.Record.Restored?.TakenOver is not { } old
            ? []
            :
            [
                new TakeOverNodesPhase(installation, (OpenedBackup)cluster, old, pool),
                new RejoinPhase(pool, installation.Record.NodeIp, old.Running, installation.Time),
            ];

    /// <summary>Runs preflight on this machine and probes for the old cluster; changes nothing.</summary>
    /// <param name="warn">Receives problems that do not block the restore.</param>
    /// <exception cref="Cpctl.Api.Contract.CpctlException">Exit code 1 or 3: a check failed, or the old cluster still runs.</exception>
    public async Task CheckAsync(
        BootstrapRequestResolver.BootstrapInput request,
        IClusterRestoreSource cluster,
        Action<string> warn,
        CancellationToken cancellationToken
    )
    {
        var subject = InstallPreflightInputBuilder.Subject(request, services.Paths) with { KmsEndpoints = cluster.KmsEndpoints };
        await PassPreflightAsync(subject, warn, cancellationToken);

        // Skip the checks for a running old cluster when resuming or with --take-over, where that cluster is expected to respond.
        if (request.IsResumed || request.Record.Restored?.TakenOver is not null)
            return;

        // Run the checks concurrently, because each waits seconds for lost machines. The first refusal in list order is reported.
        var unknown = OldClusterProbe.RefuseRunningAsync(
            cluster.Members,
            cluster.EtcdAuthorities,
            canYield: cluster is OpenedBackup,
            cancellationToken
        );
        Task[] refusals =
        [
            unknown,
            SharedEndpointGuard.RefuseOccupiedAsync(request.Record, cancellationToken),
            BootstrapVirtualIPHolder.RefuseTakenAsync(request.Record, services.Time, cancellationToken),
        ];
        await Task.WhenAll(refusals).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        foreach (var refusal in refusals)
            await refusal;

        subject = subject with { OnlyCheck = OldEtcdCheck.Definition.Name, UnknownEtcdServers = await unknown };
        await PassPreflightAsync(subject, warn, cancellationToken);
    }

    private async Task PassPreflightAsync(PreflightInput subject, Action<string> warn, CancellationToken cancellationToken)
    {
        var report = await PreflightRunner.Standard(services.Host, cri, services.Time).RunAsync(subject, cancellationToken);
        foreach (var warning in report.Warnings)
            warn($"{warning.What} ({warning.Remedy})");
        report.ThrowIfBlocked();
    }
}
