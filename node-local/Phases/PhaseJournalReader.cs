namespace Cpctl.NodeLocal.Phases;

/// <summary>
/// Reads a command's earlier runs from its journal file. A journal that the user may not read counts as empty, so that the command goes on
/// to its preflight checks, which explain that it must run as root.
/// </summary>
public static class PhaseJournalReader
{
    public static IReadOnlyList<PhaseJournalEntry> Read(string journal)
    {
        try
        {
            return PhaseJournal.Read(journal);
        }
        catch (UnauthorizedAccessException)
        {
            return [];
        }
    }

    /// <summary>
    /// Returns the journal entry that marks a command's last phase as done; null if there is none or the node was reset since.
    /// </summary>
    public static PhaseJournalEntry? Finished(string journal, string lastPhase) =>
        Read(journal).LastOrDefault(entry => entry.Phase == lastPhase && entry is { Step: null, State: PhaseJournalState.Done });
}
