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
        recovery.Files.Delete();
        return Task.CompletedTask;
    }
}
