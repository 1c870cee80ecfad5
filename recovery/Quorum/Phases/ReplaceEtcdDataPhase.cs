using System.Globalization;
using Cpctl.Api.Contract;
using Cpctl.Bootstrap.Members;
using Cpctl.Etcd.Database;
using Cpctl.Etcd.Launch;
using Cpctl.Etcd.Restoration;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Phases;

namespace Cpctl.Recovery.Quorum.Phases;

/// <summary>
/// The phase of a quorum recovery that archives the node's etcd data and puts the new single-member cluster's data in its place.
/// </summary>
/// <param name="knownEpoch">The epoch of the old cluster.</param>
/// <param name="check">Throws if the other members are back. This is the last check before the point of no return.</param>
internal sealed class ReplaceEtcdDataPhase(RecoveryContext recovery, long knownEpoch, Func<CancellationToken, Task> check) : IPhase
{
    public string Name => RecoverPhaseNames.Data;

    public bool PausesBackups { get; init; }

    public async Task RunAsync(IPhaseProgress progress, CancellationToken cancellationToken)
    {
        if (recovery.Files.IsRebuilt)
            return;
        var (directory, isBefore) = (recovery.Paths.EtcdDataDirectory, !recovery.HasNewData);
        if (isBefore && Directory.Exists(Path.Combine(directory, "member")))
            await check(cancellationToken);
        using var database = new FileByteSource(new DataDirectoryValidator(recovery.Files.Copy).Database);
        var floor = SavedEtcdRevisionFloor.Load(recovery.Files).With(knownEpoch, 0);
        var stored = await Task.Run(() => ControlPlaneInSnapshot.Read(database, cancellationToken), cancellationToken);
        var epoch = Math.Max(stored.Epoch, floor.Epoch) + 1;
        if (isBefore)
        {
            progress.Report("archiving the previous data");
            recovery.RequireStoppedEtcd();

            // Archive whatever old etcd data is here. It may be just the rest of an interrupted move, whose full copy is archived already.
            if (Directory.Exists(Path.Combine(directory, "member")))
                recovery.Record(Name, "archived", recovery.Archive.Move(directory, "etcd", recovery.Paths.EtcdArchiveDirectory));
            DirectoryCreator.Ensure(directory, FileModes.SecretDirectory);
            progress.Report("building the new cluster's data");
            await Task.Run(() => Build(database, epoch, floor.Revision, cancellationToken), cancellationToken);
            Directory.Move(Path.Combine(recovery.Files.Building, "member"), Path.Combine(directory, "member"));
        }

        new NewEtcdIdentityWriter(recovery).Write(Name, epoch);
    }

    private void Build(FileByteSource database, long epoch, long above, CancellationToken cancellationToken)
    {
        // Delete the half-built data directory of a killed run. That is safe, because no etcd has ever started on it.
        if (Directory.Exists(recovery.Files.Building))
            Directory.Delete(recovery.Files.Building, recursive: true);
        var bump = new RevisionBump(RestoredDirBuilder.Bump, Above: above);
        var editor = new RecoveryEtcdKeyEditor(recovery.Member, epoch, PausesBackups);
        var content = RestoredDirBuilder.Build(database, recovery.Files.Building, recovery.Member, bump, editor.Edit, cancellationToken);
        var served = long.Parse(File.ReadAllText(recovery.Files.Replayed), CultureInfo.InvariantCulture);
        if (content.OldRevision < served)
        {
            // Discard the new data, so that the next run replays the WAL again: the temporary etcd was killed before it had flushed.
            Directory.Delete(recovery.Files.Building, recursive: true);
            File.Delete(recovery.Files.Replayed);
            throw new CpctlException(
                ExitCode.Failed,
                "the temporary etcd exited before its database was complete",
                string.Create(CultureInfo.InvariantCulture, $"it served revision {served}, its database ends at {content.OldRevision}"),
                "Run the same command again."
            );
        }

        var built = $"{content.Keys} keys, revision {content.OldRevision} became {content.Revision}, epoch {epoch}";
        recovery.Record(Name, "built", content.LeftOut is { } mode ? $"{built}; left out: {mode}" : built);
    }
}
