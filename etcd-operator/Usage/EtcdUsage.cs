namespace Cpctl.Etcd.Usage;

/// <summary>A report of what uses an etcd database's space. An object's size is its key plus its value. Lists are largest first.</summary>
public sealed record EtcdUsage
{
    /// <summary>The most history that etcd holds: every five minutes, the API server compacts what is older than five minutes.</summary>
    internal static readonly TimeSpan LongestHistory = TimeSpan.FromMinutes(10);

    /// <summary>The member that was read; null for a backup.</summary>
    public string? Member { get; init; }

    public long Revision { get; init; }

    public long SizeBytes { get; init; }

    public long InUseBytes { get; init; }

    /// <summary>The member's database quota; null for a backup, or if the member does not report it.</summary>
    public long? QuotaBytes { get; init; }

    /// <summary>Whether the alarm NOSPACE is raised.</summary>
    public bool IsFull { get; init; }

    public long Objects => Resources.Sum(row => row.Objects);

    public long Bytes => Resources.Sum(row => row.Bytes);

    public long OldBytes => Resources.Sum(row => row.OldBytes);

    /// <summary>The database's recent growth; null if the history since the last compaction is too short to measure it.</summary>
    public UsageSinceCompaction? Growth { get; init; }

    /// <summary>The estimated time until the database is full; null if it does not grow, or if its quota or growth is unknown.</summary>
    public long? SecondsUntilQuota => IsFull ? 0 : (QuotaBytes is { } quota ? Growth?.SecondsToFill(quota - InUseBytes) : null);

    public WriterResourceUsage? Top { get; init; }

    public IReadOnlyList<UsageRow> Resources { get; init; } = [];

    public IReadOnlyList<UsageRow> Namespaces { get; init; } = [];

    public IReadOnlyList<UsageRow> Writers { get; init; } = [];

    public IReadOnlyList<ObjectUsage> Largest { get; init; } = [];

    /// <summary>The objects with the highest product of size and number of rewrites. A compaction does not reset these figures.</summary>
    public IReadOnlyList<ObjectUsage> MostRewritten { get; init; } = [];
}

/// <param name="OldBytes">The bytes of replaced and deleted revisions, which the next compactions free.</param>
/// <param name="Rewrites">How often the objects were written after their creation.</param>
public sealed record UsageRow(string Name, long Objects, long Bytes, long OldBytes, long Rewrites);

public sealed record ObjectUsage(string Key, string Writer, long Bytes, long Rewrites);

/// <summary>The space that one writer (field manager) uses in one resource type, including old revisions.</summary>
/// <param name="Namespace">The namespace with the largest share of that space; "-" for none.</param>
public sealed record WriterResourceUsage(string Writer, string Resource, string Namespace, long Bytes);

/// <summary>The volume of writes since the last compaction.</summary>
/// <param name="AddedBytes">The net growth of the live objects, which compaction can't free.</param>
public sealed record UsageSinceCompaction(long Seconds, long WrittenBytes, long AddedBytes)
{
    /// <summary>Uses the rate of all writes if they would fill the space before a compaction frees them, else that of net growth.</summary>
    internal long? SecondsToFill(long room)
    {
        var untilCompaction = (double)WrittenBytes / Seconds * (EtcdUsage.LongestHistory.TotalSeconds - Seconds);
        var bytes = untilCompaction > room ? WrittenBytes : AddedBytes;
        return bytes > 0 ? (long)((double)Math.Max(room, 0) / bytes * Seconds) : null;
    }
}
