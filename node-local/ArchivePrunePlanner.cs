namespace Cpctl.NodeLocal;

/// <summary>Decides which archived entries to remove. It has no side effects.</summary>
public static class ArchivePrunePlanner
{
    private static readonly TimeSpan Tolerance = TimeSpan.FromMinutes(1);

    /// <summary>
    /// Selects the archived entries to remove. It never selects the newest entry of a kind, or one dated in the future by a wrong clock.
    /// While the node has no live etcd data, entries that may hold etcd data are kept too, because they may be the only copy.
    /// </summary>
    /// <param name="entries">All entries on the node.</param>
    /// <param name="hasData">Whether etcd's data directory holds a member's data.</param>
    /// <returns>The entries to remove, oldest first.</returns>
    public static IReadOnlyList<ArchivedEntry> Remove(
        IReadOnlyCollection<ArchivedEntry> entries,
        ArchiveRetention rule,
        bool hasData,
        DateTimeOffset now
    )
    {
        var oldestFirst = entries
            .Where(entry => entry.Time - now <= Tolerance)
            .OrderBy(entry => entry.Time)
            .ThenBy(entry => entry.Path, StringComparer.Ordinal)
            .ToList();
        var stay = Newest(oldestFirst, Math.Max(1, rule.Last));
        var newest = Newest(oldestFirst, 1);
        var may = oldestFirst.Where(entry => !newest.Contains(entry) && (hasData || !entry.HoldsData)).ToList();
        var gone = may.Where(entry => !stay.Contains(entry) && now - entry.Time >= rule.Age).ToHashSet();
        var total = entries.Where(entry => !gone.Contains(entry)).Sum(entry => entry.Bytes);
        foreach (var entry in rule.MaxTotalBytes > 0 ? may.Where(entry => !gone.Contains(entry)).ToList() : [])
        {
            if (total <= rule.MaxTotalBytes)
                break;
            gone.Add(entry);
            total -= entry.Bytes;
        }

        return [.. oldestFirst.Where(gone.Contains)];
    }

    private static HashSet<ArchivedEntry> Newest(IEnumerable<ArchivedEntry> oldestFirst, int count) =>
        [.. oldestFirst.GroupBy(entry => entry.Kind, StringComparer.Ordinal).SelectMany(kind => kind.TakeLast(count))];
}

/// <summary>The retention rule for archived entries: the newest of each kind and the recent ones are kept.</summary>
/// <param name="Last">How many entries of each kind are kept regardless of age; at least one.</param>
/// <param name="Age">Younger entries are kept, unless the total size is over the limit.</param>
/// <param name="MaxTotalBytes">Above this size the oldest entries are removed, except the newest of each kind; 0 for no limit.</param>
public sealed record ArchiveRetention(int Last, TimeSpan Age, long MaxTotalBytes);

/// <summary>The limits by which an agent prunes archived entries automatically.</summary>
/// <param name="Keep">How many of the newest entries of each kind are always kept; at least one.</param>
/// <param name="MinAge">Younger entries are always kept, even when the disk is full.</param>
/// <param name="MaxAge">Older entries are removed.</param>
/// <param name="MaxCount">The limit per kind; the oldest entries beyond it are removed.</param>
/// <param name="MaxTotalBytes">Above this size the oldest entries are removed; 0 for no limit.</param>
public sealed record ArchiveAutoPruneLimits(int Keep, TimeSpan MinAge, TimeSpan MaxAge, int MaxCount, long MaxTotalBytes);
