using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Phases;

namespace Cpctl.Bootstrap.Install;

/// <summary>Reads the results of past runs from the bootstrap journal.</summary>
public static class BootstrapJournal
{
    /// <summary>
    /// Returns the journal entry that marks bootstrap as finished; null if it never finished or the node was reset since.
    /// </summary>
    public static PhaseJournalEntry? Finished(NodePaths paths) => PhaseJournalReader.Finished(paths.BootstrapJournal, PhaseNames.Done);
}
