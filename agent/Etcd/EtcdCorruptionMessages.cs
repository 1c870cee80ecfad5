namespace Cpctl.Agent.Etcd;

/// <summary>
/// The log messages with which etcd exits when it finds its data damaged, which it checks at every start, before it serves. They come from
/// etcd 3.4 to 3.7 (wal, snap, corrupt check, backend), raft and bbolt. Where possible, each was reproduced on a damaged copy of data.
/// </summary>
internal static class EtcdCorruptionMessages
{
    /// <summary>How many lines to read from the end of etcd's log. A panic is followed by the traces of all goroutines.</summary>
    public const int LinesToRead = 2_000;

    private static readonly string[] Signs =
    [
        // etcd's raft log lacks entries that this member has acknowledged.
        "Was the raft log corrupted, truncated, or lost?",
        "crc mismatch",
        "wal: file not found",
        "cannot be repaired",
        "wal: slice bounds out of range",
        "wal: max entry size limit exceeded",
        "failed to find database snapshot file",
        "failed to recover v3 backend from snapshot",
        // Messages of bbolt, etcd's database library.
        "invalid database",
        "checksum error",
        "version mismatch",
        "file size too small",
        "already freed",
        "but self identifies as",
        "invalid page type",
        "assertion failed: Page expected",
        "unexpected fault address",
        "SIGBUS",
    ];

    /// <summary>
    /// The log fragments that indicate a damaged WAL record. Such a record fails in the protobuf decoder, whose many messages share a
    /// prefix (followed by a space or a no-break space). A client's malformed request logs the same, but etcd survives it.
    /// </summary>
    private static readonly string[] DecoderErrors = ["\"error\":\"proto:", "\"error\": \"proto:", "unmarshal should never fail"];

    /// <summary>Markers of the line with which etcd exits: in its JSON log, in its console log, and in a Go panic.</summary>
    private static readonly string[] EndMarks = ["\"level\":\"fatal\"", "\tfatal\t", "panic: "];

    /// <summary>The first line that indicates damage, shortened; null if there is none.</summary>
    public static string? Find(IEnumerable<string> lines)
    {
        var line = lines.FirstOrDefault(text => HasAny(text, Signs) || (HasAny(text, EndMarks) && HasAny(text, DecoderErrors)));
        return line is { Length: > 300 } ? string.Concat(line.AsSpan(0, 299), "…") : line;
    }

    private static bool HasAny(string text, string[] parts) => Array.Exists(parts, part => text.Contains(part, StringComparison.Ordinal));
}
