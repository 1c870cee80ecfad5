using Cpctl.Api.Node;

namespace Cpctl.Bootstrap.Sequence;

/// <summary>
/// Runs a command's phases in order and records each in the journal. A resumed run begins at the first phase again: finished phases pass
/// quickly, and repair what has changed since, such as a file that was lost.
/// </summary>
public sealed class PhaseRunner(Journal journal, IPhaseProgress progress)
{
    public async Task RunAsync(IEnumerable<IPhase> phases, CancellationToken cancellationToken)
    {
        foreach (var phase in phases)
        {
            cancellationToken.ThrowIfCancellationRequested();
            journal.Append(phase.Name, null, JournalState.Started);
            progress.Begin(phase.Name);
            try
            {
                await phase.RunAsync(progress, cancellationToken);
            }
            catch (Exception e)
            {
                progress.Fail(phase.Name);
                journal.Append(phase.Name, null, JournalState.Failed, e is OperationCanceledException ? "interrupted" : e.Message);
                throw;
            }

            journal.Append(phase.Name, null, JournalState.Done);
            progress.End(phase.Name);
        }
    }
}
