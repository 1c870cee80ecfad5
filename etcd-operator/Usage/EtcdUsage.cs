namespace Cpctl.Etcd.Usage;

/// <summary>What fills a database. An object's bytes are those of its key and its value. Every list begins with its largest.</summary>
public sealed record EtcdUsage
{
    /// <summary>The API server compacts every five minutes, up to the revision of five minutes before.</summary>
    internal static readonly TimeSpan LongestHistory = TimeSpan.FromMinutes(10);

    /// <summary>The member that was read; null for a backup.</summary>
    public string? Member { get; init; }

    public long Revision { get; init; }

    public long SizeBytes { get; init; }

    public long InUseBytes { get; init; }

    /// <summary>Null for a backup, or if the member does not tell.</summary>
    public long? QuotaBytes { get; init; }

    /// <summary>Whether the alarm NOSPACE is raised.</summary>
    public bool IsFull { get; init; }

    public long Objects => Resources.Sum(row => row.Objects);

    public long Bytes => Resources.Sum(row => row.Bytes);

    public long OldBytes => Resources.Sum(row => row.OldBytes);

    /// <summary>Null if the history since the last compaction is too short.</summary>
    public UsageGrowth? Growth { get; init; }

    /// <summary>Null if the quota or the growth is unknown, or if the database does not grow.</summary>
    public long? SecondsUntilQuota => IsFull ? 0 : (QuotaBytes is { } quota ? Growth?.SecondsToFill(quota - InUseBytes) : null);

    public UsageSource? Top { get; init; }

    public IReadOnlyList<UsageRow> Resources { get; init; } = [];

    public IReadOnlyList<UsageRow> Namespaces { get; init; } = [];

    public IReadOnlyList<UsageRow> Writers { get; init; } = [];

    public IReadOnlyList<UsageObject> Largest { get; init; } = [];

    /// <summary>Ordered by size times rewrites. These figures outlast a compaction.</summary>
    public IReadOnlyList<UsageObject> MostRewritten { get; init; } = [];
}

/// <param name="OldBytes">The bytes of replaced and deleted revisions, which the next compactions free.</param>
/// <param name="Rewrites">How often the objects were written after their creation.</param>
public sealed record UsageRow(string Name, long Objects, long Bytes, long OldBytes, long Rewrites);

public sealed record UsageObject(string Key, string Writer, long Bytes, long Rewrites);

/// <summary>The bytes of one writer in one resource, with old revisions.</summary>
/// <param name="Namespace">The namespace that has most of them; "-" for none.</param>
public sealed record UsageSource(string Writer, string Resource, string Namespace, long Bytes);

/// <summary>The writes since the last compaction.</summary>
/// <param name="AddedBytes">By how much the objects have grown, which no compaction frees.</param>
public sealed record UsageGrowth(long Seconds, long WrittenBytes, long AddedBytes)
{
    /// <summary>All writes count if they fill the room before a compaction frees them; otherwise only what they add does.</summary>
    internal long? SecondsToFill(long room)
    {
        var untilCompaction = (double)WrittenBytes / Seconds * (EtcdUsage.LongestHistory.TotalSeconds - Seconds);
        var bytes = untilCompaction > room ? WrittenBytes : AddedBytes;
        return bytes > 0 ? (long)((double)Math.Max(room, 0) / bytes * Seconds) : null;
    }
}
