using Cpctl.Api.Contract;
using Cpctl.Etcd.Restoration;
using Cpctl.NodeLocal.Phases;
using Cpctl.Recovery.Quorum;
using Cpctl.Recovery.Restore;

namespace Cpctl.Recovery.InPlace.Phases;

/// <summary>
/// Builds the restored etcd data beside the current data while the cluster serves. The restore counts as started only once its parameters
/// are saved at the end of this phase.
/// </summary>
internal sealed class BuildEtcdDataPhase(RecoveryContext recovery, InPlaceRestoreRequest order, OpenedBackup backup) : IPhase
{
    public const string Step = "built";

    public string Name => InPlacePhaseNames.Data;

    /// <param name="highest">The highest etcd revision that clients may have seen. The restored etcd must start above it.</param>
    public static RevisionBump BumpAbove(long highest) => new(RestoredDirBuilder.Bump, RenewsKeys: true, Above: highest);

    public async Task RunAsync(IPhaseProgress progress, CancellationToken cancellationToken)
    {
        if (InPlaceRestoreRecord.TryLoad(recovery.Paths) is not null)
        {
            RestoredDataCheck.Require(recovery);
            return;
        }

        var (building, snapshot, bump) = (recovery.Files.Building, backup.Bundle.Snapshot, BumpAbove(order.PresentRevision));
        if (Directory.Exists(building))
            Directory.Delete(building, recursive: true);
        try
        {
            var content = await Task.Run(
                () => RestoredDirBuilder.Build(snapshot, building, recovery.Member, bump, InPlaceKeyFilter.Edit, cancellationToken),
                cancellationToken
            );
            var built =
                $"{content.Keys} keys of revision {content.OldRevision}, revision {order.PresentRevision} became {content.Revision}, "
                + $"epoch {order.Record.Epoch}{(content.LeftOut is { } mode ? $"; left out: {mode}" : "")}";
            recovery.Record(Name, Step, built);
            progress.Report(built);
            (order.Record with { Built = built }).Save(recovery.Paths);
        }
        catch (Exception e) when (e is IOException or InvalidDataException or UnauthorizedAccessException)
        {
            throw new CpctlException(
                ExitCode.Failed,
                "the restored data could not be built",
                e.Message,
                "Nothing was changed, and the cluster still serves. "
                    + $"Free space in {recovery.Paths.EtcdDataDirectory} or repair the disk, then run the same command again.",
                e
            );
        }
    }
}
