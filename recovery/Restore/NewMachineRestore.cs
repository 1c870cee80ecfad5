using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.Install;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Cri;
using Cpctl.NodeLocal.Host;
using Cpctl.NodeLocal.Phases;
using Cpctl.Recovery.Bundles;
using Cpctl.Recovery.Destinations;
using Cpctl.Recovery.PointsInTime;
using Cpctl.Recovery.Reading;
using Cpctl.Recovery.Restore.Foreign;
using Cpctl.Recovery.Restore.Present;
using Cpctl.Recovery.Restore.TakeOver;

namespace Cpctl.Recovery.Restore;

/// <summary><c>cpctl restore</c>: makes this machine the first node of the cluster in a backup. Resumes an unfinished restore.</summary>
public sealed class NewMachineRestore(BackupOpenDependencies access, IUserDialog dialog)
{
    private readonly NodeServices _services = access.Services;

    /// <returns>The message for the user.</returns>
    /// <exception cref="CpctlException">Exit code 1: a phase failed; 2: bad input; 3: refused; 4: the store does not answer.</exception>
    public async Task<string> RunAsync(RestoreArguments arguments, CancellationToken cancellationToken)
    {
        try
        {
            return await RestoreAsync(arguments, cancellationToken);
        }
        catch (CpctlException e) when (arguments.Plain is null && RestoreErrorAdvice.NamesSpec(e))
        {
            throw RestoreErrorAdvice.WithPatch(e, isBegun: SavedBootstrapSettings.TryLoad(_services.Paths) is not null);
        }
    }

    private async Task<string> RestoreAsync(RestoreArguments arguments, CancellationToken cancellationToken)
    {
        // Read the --patch file first, so that a mistake in it is reported before the bundle's download, which may take minutes.
        var patch = arguments.Patch is { } file ? await ConfigFile.ReadPatchAsync(file, cancellationToken) : null;
        using var cri = new CriClient(_services.Paths.RuntimeSocket, _services.Time);
        using var only = _services.Host.IsRoot ? NodeOperationLock.Take(_services.Paths) : null;
        if (arguments.Plain is { } given)
            return await RunPlainAsync(arguments, given, cri, cancellationToken);
        var begun = arguments.At is null ? null : SavedBootstrapSettings.TryLoad(_services.Paths)?.Restored?.Backup;
        var source = PointInTimeReader.ResumedSource(new(arguments.File, arguments.At, arguments.Identities), begun);
        using var bundle = await OpenedBackup.OpenBundleAsync(access, source, cancellationToken);
        if (BackupOriginRule.Objection(bundle.Origin, arguments.AuthorityPin) is { } objection)
            throw objection;
        if (arguments is { Yes: true, AuthorityPin: null, DryRun: false })
            dialog.Warn(Unverified(bundle.Origin));
        if (
            await BackupErrorTranslator.ExplainAsync(arguments.File, () => Task.FromResult(KubeadmBundle.TryRead(bundle, patch))) is
            { } kubeadm
        )
        {
            RefuseTakeOver(arguments);
            var snapshot = await ExternalClusterSnapshot.OfBundleAsync(arguments.File, bundle, kubeadm, cancellationToken);

            // --yes skips the plan, which would say what the restored cluster will lack. Print that as warnings instead.
            foreach (var note in arguments is { Yes: true, DryRun: false } ? snapshot.Notes : [])
                dialog.Warn(note);
            return await RunForeignAsync(arguments, kubeadm.ControlPlane, snapshot, cri, cancellationToken);
        }

        if (bundle.Moment is { } pointInTime && arguments is { Yes: true, DryRun: false })
            dialog.Note(pointInTime.Derivation);

        var backup = await OpenedBackup.ReadAsync(arguments.File, bundle, cancellationToken);
        await BackupRestoreCheck.WarnOfNewerAsync(access, arguments.File, backup, dialog, cancellationToken);
        var old =
            arguments.TakeOver && SavedBootstrapSettings.TryLoad(_services.Paths) is null
                ? await RunningSourceClusterState.ReadAsync(backup, _services.Time, cancellationToken)
                : null;
        var request = await new RestoreRequestResolver(_services.Host, cri, _services.Paths, patch)
        {
            ReadFloor = spec =>
                RevisionFloorReader.ReadAsync(access, arguments.File, backup, spec, own: null, dialog.Warn, cancellationToken),
        }.ResolveAsync(arguments, backup.Display, backup.Facts, bundle.Signers.Generation, old, cancellationToken);
        var compared = await BackupErrorTranslator.ExplainAsync(arguments.File, () =>
            Task.FromResult(SecurityObjectHashes.Read(bundle.Snapshot, cancellationToken))
        );
        var revivedAccess = TakeOverSettingsMerger.RevivedAccess(compared, old?.Compared, request.Record.Restored!.Patch);
        return await RunAsync(arguments, request, backup, revivedAccess, cri, cancellationToken);
    }

    /// <summary>
    /// The warning that nothing has verified which cluster the backup comes from. It is shown for --yes without --ca-cert-hash, where the
    /// user does not review the backup's CA and this machine has no CA to compare it with.
    /// </summary>
    private static string Unverified(BundleCaIdentity origin) =>
        $"nothing shows that this backup is of your cluster: its authority is {origin.Pin}. "
        + $"Compare that with your notes; in scripts, add --ca-cert-hash {origin.Pin}.";

    private async Task<string> RunPlainAsync(
        RestoreArguments arguments,
        ExternalClusterRestoreArguments given,
        CriClient cri,
        CancellationToken cancellationToken
    )
    {
        // First refuse a machine that is already a cluster node, because errors about the supplied files would be misleading there.
        if (SavedBootstrapSettings.TryLoad(_services.Paths) is null)
            RestoreRequestResolver.RefuseMember(_services.Paths, isBundle: false);
        var config = await ConfigFile.ReadForeignClusterAsync(given.Config, cancellationToken);
        using var local = await LocalBundle.OpenAsync(access, arguments.File, cancellationToken);
        using var snapshot = await ExternalClusterSnapshot.OpenAsync(local.Path, given, config.Spec, _services.Time, cancellationToken);
        return await RunForeignAsync(arguments, config, snapshot, cri, cancellationToken);
    }

    private static void RefuseTakeOver(RestoreArguments arguments)
    {
        if (arguments.TakeOver)
        {
            throw new CpctlException(
                ExitCode.BadInput,
                "--take-over does not work with a bundle of kubeadm",
                "its nodes have no agent that could yield to the restored cluster",
                "Stop the old control plane, then restore without --take-over."
            );
        }
    }

    private async Task<string> RunForeignAsync(
        RestoreArguments arguments,
        ControlPlane config,
        ExternalClusterSnapshot snapshot,
        CriClient cri,
        CancellationToken cancellationToken
    )
    {
        RestoreQuotaCheck.Require(snapshot.Live, config.Spec.Etcd, arguments.Plain is null ? "with --patch" : "in the file of --config");
        var request = await new ExternalClusterRestoreResolver(_services.Host, cri, _services.Paths).ResolveAsync(
            arguments,
            snapshot.Display,
            config,
            cancellationToken
        );
        return await RunAsync(arguments, request, snapshot, RestoredAccessWarning.Unknown, cri, cancellationToken);
    }

    private async Task<string> RunAsync(
        RestoreArguments arguments,
        BootstrapRequestResolver.BootstrapInput request,
        IClusterRestoreSource cluster,
        string revivedAccess,
        CriClient cri,
        CancellationToken cancellationToken
    )
    {
        request = request with { Ignored = arguments.Ignored };
        revivedAccess = $"{FailOpenWebhooksPhase.PlanOnNewMachine}\n{revivedAccess}";
        var sequence = new RestoreSequence(_services, cri);
        if (arguments.DryRun)
        {
            await sequence.CheckAsync(request, cluster, dialog.Warn, cancellationToken);
            return $"{cluster.Plan(request)}\n{revivedAccess}\nNothing was changed.\n";
        }

        if (!arguments.Yes && !request.IsResumed)
            dialog.Confirm($"{cluster.Plan(request)}\n{revivedAccess}");
        else if (!request.IsResumed)
            dialog.Note(revivedAccess);
        foreach (var warning in arguments.Yes && cluster is OpenedBackup backup ? backup.Warnings : [])
            dialog.Warn(warning);
        var phases = RestorePhaseNames.Of(takesOver: request.Record.Restored?.TakenOver is not null);
        return await dialog.ShowAsync(
            phases,
            progress => sequence.RunAsync(request, cluster, progress, cancellationToken),
            cancellationToken
        );
    }
}
