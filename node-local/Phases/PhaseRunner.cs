namespace Cpctl.NodeLocal.Phases;

/// <summary>
/// Runs a command's phases in order and records each in the journal. A resumed run begins at the first phase again: finished phases pass
/// quickly, and repair what has changed since, such as a file that was lost.
/// </summary>
public sealed class PhaseRunner(PhaseJournal journal, IPhaseProgress progress)
{
    /// <summary>Runs one phase without a journal, and reports its start and its end or failure.</summary>
    public static async Task ShowAsync(string name, IPhaseProgress progress, Func<Task> work)
    {
        progress.Begin(name);
        try
        {
            await work();
        }
        catch
        {
            progress.Fail(name);
            throw;
        }

        progress.End(name);
    }

    public async Task RunAsync(IEnumerable<IPhase> phases, CancellationToken cancellationToken)
    {
        foreach (var phase in phases)
        {
            cancellationToken.ThrowIfCancellationRequested();
            journal.Append(phase.Name, null, PhaseJournalState.Started);
            await ShowAsync(phase.Name, progress, () => RunAndRecordAsync(phase, cancellationToken));
        }
    }

    private async Task RunAndRecordAsync(IPhase phase, CancellationToken cancellationToken)
    {
        var watched = new LastProgressRecorder(progress);
        try
        {
            await phase.RunAsync(watched, cancellationToken);
        }
        catch (Exception e)
        {
            var work = $"the phase {phase.Name}{(watched.Message is { } last ? $" ({last})" : "")}";
            var timeout = cancellationToken.IsCancellationRequested ? null : TimeoutErrorTranslator.Explain(e, work);
            var detail = timeout?.Message ?? (e is OperationCanceledException ? "interrupted" : e.Message);
            journal.Append(phase.Name, null, PhaseJournalState.Failed, detail);
            if (timeout is not null)
                throw timeout;
            throw;
        }

        journal.Append(phase.Name, null, PhaseJournalState.Done);
    }

    /// <summary>Remembers what a phase last reported, so that a timeout can name what the phase waited for.</summary>
    private sealed class LastProgressRecorder(IPhaseProgress progress) : IPhaseProgress
    {
        public string? Message { get; private set; }

        public void Report(string message) => progress.Report(Message = message);

        public void Begin(string phase) => progress.Begin(phase);

        public void Warn(string message) => progress.Warn(message);

        public void End(string phase) => progress.End(phase);

        public void Fail(string phase) => progress.Fail(phase);
    }
}
