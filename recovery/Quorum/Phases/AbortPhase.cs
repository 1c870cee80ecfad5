using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Phases;

namespace Cpctl.Recovery.Quorum.Phases;

/// <summary>
/// The only phase in aborting a recovery or in-place restore: restarts the static pods that were stopped. Safe to repeat.
/// </summary>
internal static class AbortPhase
{
    public const string Name = "give up";

    /// <param name="undo">Reverts the operation's changes before anything restarts.</param>
    /// <param name="cancellationToken">A cancelled abort resumes when it is run again.</param>
    public static async Task RunAsync(
        RecoveryContext recovery,
        Func<Task> undo,
        IPhaseProgress progress,
        CancellationToken cancellationToken
    )
    {
        progress.Begin(Name);
        AbortMarker.Write(recovery, Name);
        await undo();
        progress.Report("restarting what was stopped");
        new StoppedManifests(recovery.Paths, recovery.Files).PutBack();
        progress.Report("done");
        recovery.Journal.Append(Name, null, PhaseJournalState.Done);
        await new RecoveryCleanupPhase(recovery).RunAsync(progress, cancellationToken);
        progress.End(Name);
    }
}
