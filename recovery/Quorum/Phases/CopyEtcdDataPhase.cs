using Cpctl.Api.Contract;
using Cpctl.Etcd.Restoration;
using Cpctl.NodeLocal.Phases;

namespace Cpctl.Recovery.Quorum.Phases;

/// <summary>
/// The phase of a quorum recovery that copies the node's etcd data and marks the copy's whole WAL as committed. The original is only read.
/// </summary>
internal sealed class CopyEtcdDataPhase(RecoveryContext recovery) : IPhase
{
    private const string Step = "log";

    public string Name => RecoverPhaseNames.Copy;

    public async Task RunAsync(IPhaseProgress progress, CancellationToken cancellationToken)
    {
        if (recovery.Files.IsRebuilt || Directory.Exists(recovery.Files.Copy))
            return;
        try
        {
            var log = await Task.Run(
                () => CommittedWalCopier.Make(recovery.Paths.EtcdDataDirectory, recovery.Files.Copy, cancellationToken),
                cancellationToken
            );
            var found = $"last entry {log.LastIndex} of term {log.LastTerm}, recorded as committed {log.RecordedCommit}";
            recovery.Record(Name, Step, found);
            progress.Report(found);
        }
        catch (InvalidDataException e)
        {
            throw UnusableEtcdDataError.Unusable(recovery.Paths, e);
        }
        catch (IOException e)
        {
            throw new CpctlException(
                ExitCode.Failed,
                "the node's etcd data could not be copied",
                e.Message,
                $"The data is unchanged. Free space in {recovery.Paths.RecoveryDirectory} or repair the disk, "
                    + "then run the same command again. `cpctl recover quorum --abort` returns the node to its previous state.",
                e
            );
        }
    }
}
