using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Phases;

namespace Cpctl.Bootstrap.Join;

/// <summary>Reads the results of past runs from the join journal.</summary>
public static class JoinJournal
{
    /// <summary>Returns the journal entry that marks the join as finished; null if it never finished or the node was reset since.</summary>
    public static PhaseJournalEntry? Finished(NodePaths paths) => PhaseJournalReader.Finished(paths.JoinJournal, JoinPhaseNames.Done);

    /// <summary>
    /// Whether a join was interrupted after the cluster admitted this node. Files of that join on the node are then not treated as
    /// leftovers.
    /// </summary>
    public static bool IsUnfinished(NodePaths paths) => PhaseJournalReader.Read(paths.JoinJournal).Count > 0 && Finished(paths) is null;
}
