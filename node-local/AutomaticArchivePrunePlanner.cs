namespace Cpctl.NodeLocal;

/// <summary>
/// Decides which archived entries an agent removes automatically. It is more cautious than <see cref="ArchivePrunePlanner"/>, because no
/// user reviews the result. The caller must have checked that the node's etcd member is serving. It has no side effects.
/// </summary>
public static class AutomaticArchivePrunePlanner
{
    private static readonly TimeSpan Tolerance = TimeSpan.FromMinutes(1);

    /// <summary>
    /// Selects the archived entries to remove. It keeps the newest entries of each kind, recent entries, and entries dated in the future by
    /// a wrong clock. Archived etcd data is removed only if the running member or a newer archive has data of the same cluster and epoch
    /// (the period between two restores or recoveries). Data of unknown origin is kept.
    /// </summary>
    /// <param name="entries">All entries on the node.</param>
    /// <param name="serving">The cluster and epoch of the running etcd member's data, as in <see cref="ArchivedEntry.Origin"/>; null if
    /// unknown.</param>
    /// <param name="missing">Returns how many bytes an entry's file system lacks of its reserved free space; 0 or less if it has
    /// enough.</param>
    /// <returns>The entries to remove, each with its reason, oldest first.</returns>
    public static IReadOnlyList<(ArchivedEntry Entry, string Reason)> Remove(
        IReadOnlyCollection<ArchivedEntry> entries,
        ArchiveAutoPruneLimits limits,
        string? serving,
        Func<ArchivedEntry, DiskSpaceShortage> missing,
        DateTimeOffset now
    )
    {
        var newestFirst = entries
            .Where(entry => entry.Time - now <= Tolerance)
            .OrderByDescending(entry => entry.Time)
            .ThenByDescending(entry => entry.Path, StringComparer.Ordinal)
            .ToList();
        var ranks = newestFirst
            .GroupBy(entry => entry.Kind, StringComparer.Ordinal)
            .SelectMany(kind => kind.Index())
            .ToDictionary(pair => pair.Item, pair => pair.Index);
        var onlyCopies = newestFirst
            .Where(entry => entry.HoldsData)
            .GroupBy(entry => entry.Origin, StringComparer.Ordinal)
            .SelectMany(origin =>
                origin.Key is null ? origin
                : origin.Key == serving ? []
                : origin.Take(1)
            )
            .ToHashSet();
        var may = Enumerable
            .Reverse(newestFirst)
            .Where(entry => ranks[entry] >= Math.Max(1, limits.Keep) && now - entry.Time >= limits.MinAge && !onlyCopies.Contains(entry))
            .ToList();

        var gone = new Dictionary<ArchivedEntry, string>();
        var total = entries.Sum(entry => entry.Bytes);
        var freed = new Dictionary<string, long>(StringComparer.Ordinal);
        foreach (var entry in may)
        {
            var shortage = missing(entry);
            if (Reason(entry, shortage) is not { } reason)
                continue;
            gone.Add(entry, reason);
            total -= entry.Bytes;
            freed[shortage.FileSystem] = freed.GetValueOrDefault(shortage.FileSystem) + entry.Bytes;
        }

        return [.. gone.Select(pair => (pair.Key, pair.Value))];

        string? Reason(ArchivedEntry entry, DiskSpaceShortage shortage) =>
            now - entry.Time > limits.MaxAge ? "it is older than spec.archives.maxAge"
            : ranks[entry] >= limits.MaxCount ? "there are more entries of its kind than spec.archives.maxCount"
            : limits.MaxTotalBytes > 0 && total > limits.MaxTotalBytes ? "the archive is larger than spec.archives.maxTotalBytes"
            : shortage.Bytes > freed.GetValueOrDefault(shortage.FileSystem) ? "the disk is short of space"
            : null;
    }
}
