namespace Cpctl.Etcd.Database;

/// <summary>
/// The end of a stopped member's write-ahead log. The member with the highest LastTerm, then the highest LastIndex, has the newest data.
/// Entries after RecordedCommit count too, because clients may get a reply before the commit index is recorded.
/// </summary>
/// <param name="Term">raft's current term.</param>
/// <param name="Vote">The member that this one voted for in the current term; zero for none.</param>
/// <param name="RecordedCommit">The last commit index that the member recorded.</param>
public sealed record WalTail(ulong Term, ulong Vote, ulong RecordedCommit, ulong LastTerm, ulong LastIndex)
{
    /// <summary>The log's last file, the offset at which its valid records end, and the checksum at that offset.</summary>
    internal (string File, long Offset, uint Checksum) End { get; init; }

    /// <param name="dataDirectory">etcd's --data-dir, of a member that does not run.</param>
    /// <exception cref="InvalidDataException">The log is damaged or has no entries.</exception>
    /// <exception cref="IOException">The log is missing or unreadable.</exception>
    public static WalTail Read(string dataDirectory)
    {
        var files = Directory.GetFiles(Path.Combine(dataDirectory, "member", "wal"), "*.wal");
        Array.Sort(files, StringComparer.Ordinal);
        var tail = new WalTail(0, 0, 0, 0, 0);
        foreach (var path in files)
        {
            using var file = new FileByteSource(path);
            var log = new RaftLogReader(file, isLast: path == files[^1], tail.End.Checksum);
            while (log.Next())
                tail = tail.With(log.Kind, log.Data);
            tail = tail with { End = (path, log.End, log.Checksum) };
        }

        return tail.LastIndex > 0 ? tail : throw new InvalidDataException("the log has no entries");
    }

    private WalTail With(ulong kind, ReadOnlySpan<byte> data)
    {
        if (kind is not (RaftRecordKind.State or RaftRecordKind.Entry or RaftRecordKind.Snapshot))
            return this;

        // Read the WAL record's leading numeric fields. An entry's data (field 4) and a snapshot's voters (field 3) come after them.
        Span<ulong> numbers = stackalloc ulong[4];
        numbers.Clear();
        var fields = new ProtoReader(data);
        while (fields.Next())
        {
            if (fields.Field < numbers.Length)
                numbers[fields.Field] = fields.Number;
        }

        return kind switch
        {
            RaftRecordKind.State => this with { Term = numbers[1], Vote = numbers[2], RecordedCommit = numbers[3] },

            // The entry written last ends the log, even if its index is lower: it replaces entries of a former raft leader.
            RaftRecordKind.Entry => this with { LastTerm = numbers[2], LastIndex = numbers[3] },
            _ when numbers[1] > LastIndex => this with { LastTerm = numbers[2], LastIndex = numbers[1] },
            _ => this,
        };
    }
}
