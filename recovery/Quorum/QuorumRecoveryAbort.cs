using Cpctl.Api.Contract;
using Cpctl.Etcd.Database;
using Cpctl.NodeLocal.Phases;
using Cpctl.Recovery.Quorum.Phases;

namespace Cpctl.Recovery.Quorum;

/// <summary>Aborts a recovery and restarts what was stopped. Possible while the previous data is still in place; safe to repeat.</summary>
internal sealed class QuorumRecoveryAbort(RecoveryContext recovery)
{
    /// <exception cref="CpctlException">Exit code 3: the previous data is already archived.</exception>
    public Task RunAsync(IPhaseProgress progress, CancellationToken cancellationToken)
    {
        if (
            recovery.Files.IsRebuilt
            || WalMetadata.TryRead(recovery.Paths.EtcdDataDirectory) is not { } present
            || present.ClusterId == recovery.Member.ClusterId
        )
        {
            throw new CpctlException(
                ExitCode.Refused,
                "the recovery can't be aborted any more",
                "the node's previous data is already archived (see `cpctl archive list`)",
                "Finish it: cpctl recover quorum --yes"
            );
        }

        return AbortPhase.RunAsync(recovery, () => StopReplayAsync(progress, cancellationToken), progress, cancellationToken);
    }

    private async Task StopReplayAsync(IPhaseProgress progress, CancellationToken cancellationToken)
    {
        progress.Report("stopping the temporary etcd");
        await ReplayWalPhase.StopAsync(recovery, progress, cancellationToken);
    }
}
