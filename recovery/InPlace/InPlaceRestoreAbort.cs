using Cpctl.Api.Contract;
using Cpctl.Etcd.Launch;
using Cpctl.NodeLocal.Phases;
using Cpctl.Recovery.Quorum;
using Cpctl.Recovery.Quorum.Phases;

namespace Cpctl.Recovery.InPlace;

/// <summary>
/// Aborts an in-place restore and restarts what was stopped. Possible until the backup's data is swapped in; safe to repeat.
/// </summary>
internal sealed class InPlaceRestoreAbort(RecoveryContext recovery)
{
    /// <exception cref="CpctlException">Exit code 3: the backup's data is already swapped in.</exception>
    public Task RunAsync(IPhaseProgress progress, CancellationToken cancellationToken)
    {
        if (recovery.Files.IsRebuilt || recovery.HasNewData)
        {
            throw new CpctlException(
                ExitCode.Refused,
                "the restore can't be aborted any more",
                "the previous data is already archived (see `cpctl archive list`)",
                "Finish the restore with its original command."
            );
        }

        return AbortPhase.RunAsync(
            recovery,
            () =>
            {
                progress.Report("restoring the previous data");
                PutBack();
                progress.Report("removing the prepared data");
                if (Directory.Exists(recovery.Files.Building))
                    Directory.Delete(recovery.Files.Building, recursive: true);
                return Task.CompletedTask;
            },
            progress,
            cancellationToken
        );
    }

    /// <summary>
    /// Moves the node's previous etcd data directory back, if the restore was interrupted while it replaced that directory.
    /// </summary>
    private void PutBack()
    {
        var (directory, leaving) = (recovery.Paths.EtcdDataDirectory, recovery.Files.Leaving);
        if (!Directory.Exists(leaving))
            return;
        var (data, before) = (Path.Combine(directory, "member"), Path.Combine(leaving, "member"));
        if (Directory.Exists(before))
        {
            if (Directory.Exists(data))
            {
                throw new CpctlException(
                    ExitCode.Failed,
                    "there is other etcd data beside the previous data, and it is not from the backup",
                    $"{data} and {before}",
                    $"Nothing was moved. If nobody needs {data}, move it away, then run the same command again."
                );
            }

            Directory.Move(before, data);
        }

        var (stamp, stampBefore) = (
            Path.Combine(directory, DataDirectoryOwner.FileName),
            Path.Combine(leaving, DataDirectoryOwner.FileName)
        );
        if (File.Exists(stampBefore))
            File.Move(stampBefore, stamp, overwrite: true);
        Directory.Delete(leaving);
    }
}
