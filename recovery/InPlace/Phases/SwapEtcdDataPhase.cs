using Cpctl.Etcd.Launch;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Phases;
using Cpctl.Recovery.Quorum;

namespace Cpctl.Recovery.InPlace.Phases;

/// <summary>The phase of an in-place restore that archives the node's etcd data and moves the restored data into its place.</summary>
internal sealed class SwapEtcdDataPhase(RecoveryContext recovery, long epoch) : IPhase
{
    public string Name => InPlacePhaseNames.Swap;

    public Task RunAsync(IPhaseProgress progress, CancellationToken cancellationToken) =>
        recovery.Files.IsRebuilt ? Task.CompletedTask : Task.Run(() => Swap(progress), cancellationToken);

    private void Swap(IPhaseProgress progress)
    {
        var directory = recovery.Paths.EtcdDataDirectory;
        var (data, leaving) = (Path.Combine(directory, "member"), recovery.Files.Leaving);
        if (!recovery.HasNewData)
        {
            recovery.RequireStoppedEtcd();
            RestoredDataCheck.Require(recovery);

            // Plain renames suffice, even if etcd's data directory is a mount point, because the restored data was built inside it.
            progress.Report("moving the previous data away");
            DirectoryCreator.Ensure(leaving, FileModes.SecretDirectory);
            if (Directory.Exists(data))
                Directory.Move(data, Path.Combine(leaving, "member"));
            var stamp = Path.Combine(directory, DataDirectoryOwner.FileName);
            if (File.Exists(stamp))
                File.Move(stamp, Path.Combine(leaving, DataDirectoryOwner.FileName), overwrite: true);
            progress.Report("moving the new data into place");
            Directory.Move(Path.Combine(recovery.Files.Building, "member"), data);
        }

        if (Directory.Exists(leaving))
        {
            progress.Report("archiving the previous data");
            recovery.Record(Name, "archived", recovery.Archive.Move(leaving, "etcd", recovery.Paths.EtcdArchiveDirectory));
        }

        progress.Report("recording the identity of the new data");
        new NewEtcdIdentityWriter(recovery).Write(Name, epoch);
    }
}
