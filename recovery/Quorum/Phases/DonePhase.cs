using Cpctl.Bootstrap.Sequence;

namespace Cpctl.Recovery.Quorum.Phases;

/// <summary>Deletes the recovery's working files. The node's previous data is in the archive; the rest was a copy of it.</summary>
internal sealed class DonePhase(RecoveryWork recovery) : IPhase
{
    public string Name => RecoverPhaseNames.Done;

    public Task RunAsync(IPhaseProgress progress, CancellationToken cancellationToken)
    {
        // Rename first: a half-deleted directory could make the next recovery skip its work.
        var done = recovery.Files.Finished;
        if (Directory.Exists(done))
            Directory.Delete(done, recursive: true);
        Directory.Move(recovery.Paths.RecoveryDirectory, done);
        Directory.Delete(done, recursive: true);
        return Task.CompletedTask;
    }
}
