using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Text;
using Cpctl.Bootstrap.Members;
using Cpctl.Etcd.Launch;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Cri;
using Cpctl.NodeLocal.Host;
using Cpctl.NodeLocal.Phases;
using Cpctl.Recovery.Destinations;
using Cpctl.Recovery.PointsInTime;
using Cpctl.Recovery.Quorum;
using Cpctl.Recovery.Reading;
using Cpctl.Recovery.Restore;

namespace Cpctl.Recovery.InPlace;

/// <summary>
/// <c>cpctl restore --in-place</c>: returns a running cluster to one of its own backups. Resumes or aborts an unfinished restore.
/// </summary>
public sealed class InPlaceRestore(BackupOpenDependencies access, IUserDialog dialog)
{
    private const string Unchanged = "Nothing was changed.";
    private readonly NodeServices _services = access.Services;

    /// <returns>The message for the user.</returns>
    /// <exception cref="CpctlException">Exit code 1: a phase failed; 2: bad input; 3: refused; 4: the store does not answer.</exception>
    public async Task<string> RunAsync(InPlaceArguments arguments, CancellationToken cancellationToken)
    {
        using var etcd = NodeEtcdAccess.Open(_services);
        var node = NodeIdentity.TryLoad(_services.Paths)!;
        using var only = NodeOperationLock.Take(_services.Paths);
        if (SavedRecoverySettings.TryLoad(_services.Paths) is not null)
        {
            throw new CpctlException(
                ExitCode.Refused,
                "this node has an unfinished quorum recovery",
                $"its journal is {_services.Paths.RecoveryJournal}",
                QuorumRecovery.WaysOn(_services.Paths)
            );
        }

        var record = InPlaceRestoreRecord.TryLoad(_services.Paths);
        if (arguments.Abort)
            return await AbortAsync(record, node, cancellationToken);
        if (
            AbortMarker.Objection(new RecoveryFiles(_services.Paths), "the restore in place", "cpctl restore --in-place --abort") is
            { } givenUp
        )
        {
            throw givenUp;
        }
        var source = PointInTimeReader.ResumedSource(new(arguments.File!, arguments.At, arguments.Identities), record?.Backup);
        using var backup = await OpenedBackup.OpenAsync(access, source, cancellationToken);
        if (record is not null && record.Backup != backup.Display)
            throw record.UnfinishedError();
        if (record is not null && arguments.DryRun)
            return Unfinished(record);
        var reader = new InPlaceRestoreObserver(_services, etcd, node) { WithVersions = arguments.WithVersions };
        var content = await ContentAsync(reader, node, backup, arguments, cancellationToken);
        InPlaceRestoreRequest order;
        if (record is not null)
        {
            order = new InPlaceRestoreRequest(record, content.ControlPlane!, 0);
        }
        else
        {
            var (situation, plan) = await reader.ReadAsync(backup, content, cancellationToken);
            if (InPlacePreconditions.Objection(situation) is { } objection)
                throw objection;
            var floor = await RevisionFloorReader.ReadAsync(
                access,
                arguments.File!,
                backup,
                null,
                situation.Signers,
                dialog.Warn,
                cancellationToken
            );
            plan = plan with { Epoch = Math.Max(plan.Epoch, floor.Epoch + 1), Above = Math.Max(situation.Revision, floor.Revision) };
            await BackupRestoreCheck.WarnOfNewerAsync(access, arguments.File!, backup, dialog, cancellationToken);

            // Only warn about an invalid spec: the nodes keep their current static pods, and nobody can edit a backup to fix it.
            foreach (var problem in plan.SpecProblems)
                dialog.Warn(TerminalLine.Of($"after the restore, no setting is rolled out until you correct {problem.ToString()}"));
            var text = InPlacePlanText.Of(backup, node.Name, situation, plan, _services.Time.GetUtcNow());
            if (arguments.DryRun)
                return $"{text}\n{Unchanged}\n";
            if (!arguments.Yes)
                dialog.Confirm(text);
            else if (backup.Bundle.Moment is { } pointInTime)
                dialog.Note(pointInTime.Derivation);
            if (arguments.Yes)
                dialog.Note(plan.RevivedAccess);
            foreach (var warning in arguments.Yes ? backup.Warnings : [])
                dialog.Warn(warning);
            if (arguments.Yes && plan is { Versions: not null, VersionNote: { } note })
                dialog.Note(note);
            record = new InPlaceRestoreRecord(
                backup.Display,
                InitialClusterToken.Create(),
                plan.Epoch,
                situation.Others,
                "",
                _services.Time.GetUtcNow()
            )
            {
                Versions = plan.Versions is { } versions ? (versions.Kubernetes, versions.Etcd) : null,
            };
            order = new InPlaceRestoreRequest(record, content.ControlPlane!, plan.Above);
        }

        using var cri = new CriClient(_services.Paths.RuntimeSocket, _services.Time);
        var sequence = new InPlacePhaseSequence(_services, cri, etcd, node);
        return await dialog.ShowAsync(
            InPlacePhaseNames.All,
            progress => sequence.RunAsync(order, backup, token => reader.RecheckAsync(backup, content, token), progress, cancellationToken),
            cancellationToken
        );
    }

    /// <summary>
    /// Reads the backup's content and checks which CA signed it. The check is repeated when a restore resumes, because the file may since
    /// have been replaced by a forgery that claims to be the same backup.
    /// </summary>
    private static Task<InPlaceBackupContent> ContentAsync(
        InPlaceRestoreObserver reader,
        NodeIdentity node,
        OpenedBackup backup,
        InPlaceArguments arguments,
        CancellationToken cancellationToken
    )
    {
        var foreign =
            backup.Bundle.Report.Manifest.Cluster.Id == node.ClusterId
                ? BackupOriginRule.InPlaceObjection(backup.Bundle.Origin, reader.Signers(), arguments.AuthorityPin, arguments.AllowUnsigned)
                : null;
        return foreign is null ? reader.ContentAsync(backup, cancellationToken) : throw foreign;
    }

    private async Task<string> AbortAsync(InPlaceRestoreRecord? record, NodeIdentity node, CancellationToken cancellationToken) =>
        record is null
            ? "Nothing to do: there is no unfinished restore in place on this node.\n"
            : await new RecoveryAbortSequence(_services, node, dialog).RunAsync(
                record.Token,
                (recovery, progress, token) => new InPlaceRestoreAbort(recovery).RunAsync(progress, token),
                "The restore is aborted. The node's etcd, API server, operator and agent start again with their previous state. "
                    + "Nodes that were removed from etcd in the meantime join again by themselves.",
                cancellationToken
            );

    private string Unfinished(InPlaceRestoreRecord record) =>
        TerminalLine.Of(
            $"""
            It was started at {Rfc3339.Seconds(record.BegunAt)} and is not finished. Its journal is {_services.Paths.RecoveryJournal}.
            {Unchanged} To continue, run the same command without --dry-run. To abort: cpctl restore --in-place --abort

            """
        );
}
