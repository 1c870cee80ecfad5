using Cpctl.Api.Contract.Resources;

namespace Cpctl.NodeLocal;

/// <summary>Parses one line of a journal, which may be complete or torn by a crash.</summary>
internal static class JournalLineParser
{
    /// <summary>The text with which every journal line begins.</summary>
    private const string Beginning = "{\"time\":";

    /// <param name="line">The line, without its line break.</param>
    /// <param name="isWhole">False if the line is, or begins with, the fragment of an interrupted write.</param>
    /// <returns>The entry; null if the line has none. An entry that follows a fragment on the same line is returned too, because earlier
    /// releases did not start a new line after a failed write.</returns>
    public static PhaseJournalEntry? Parse(string line, out bool isWhole)
    {
        var entry = TryParse(line);
        isWhole = entry is not null || line.Length == 0;
        return entry ?? (line.LastIndexOf(Beginning, StringComparison.Ordinal) is > 0 and var at ? TryParse(line[at..]) : null);
    }

    private static PhaseJournalEntry? TryParse(string line) =>
        JsonRecordReader.TryRead(line, NodeJson.Default.PhaseJournalEntry) is { Phase: not null } entry ? entry : null;
}
