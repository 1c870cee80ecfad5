using Cpctl.NodeLocal.Phases;

namespace Cpctl.Recovery.Quorum.Phases;

/// <summary>
/// The last phase of a recovery: deletes its working directory. The etcd data in there is only a copy, and the original is archived.
/// </summary>
internal sealed class RecoveryCleanupPhase(RecoveryContext recovery) : IPhase
{
    public string Name => RecoverPhaseNames.Done;

    public Task RunAsync(IPhaseProgress progress, CancellationToken cancellationToken)
    {
        // Rename the working directory before deleting it: a half-deleted one could make the next recovery skip its work.
        var done = recovery.Files.Finished;
        if (Directory.Exists(done))
            Directory.Delete(done, recursive: true);
        Directory.Move(recovery.Paths.RecoveryDirectory, done);
        Directory.Delete(done, recursive: true);
        return Task.CompletedTask;
    }
}
