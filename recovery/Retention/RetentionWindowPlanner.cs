using Cpctl.Recovery.Bundles;
using Cpctl.Recovery.PointsInTime;
using Cpctl.Recovery.Segments;

namespace Cpctl.Recovery.Retention;

/// <summary>Decides which bundles and segments of one etcd cluster are needed to restore any point in the retention window. Pure.</summary>
/// <param name="start">The window's start. If null (no window), a segment is kept as long as any earlier bundle is.</param>
/// <param name="isTrusted">Whether a bundle is known to be the cluster's. An untrusted bundle never causes another file to expire.</param>
internal sealed class RetentionWindowPlanner(BackupCatalog past, DateTimeOffset? start, Func<BundleMetadata, bool> isTrusted)
{
    /// <summary>The etcd revision of the newest bundle from before the retention window; null if there is no such bundle.</summary>
    private readonly long? _base = past
        .BaseBackups.Where(baseBackup => isTrusted(baseBackup.Record) && baseBackup.Record.VerifiedAt <= start)
        .Max(baseBackup => (long?)baseBackup.Record.Revision);

    /// <summary>
    /// The bundles needed to restore any point in the retention window; they are kept whatever the other rules say. Untrusted bundles in
    /// the window are all kept too, because a genuine bundle from before a CA rotation can't be told from a forged one.
    /// </summary>
    public IEnumerable<BaseBackup> Needed =>
        from span in start is null ? [] : past.Spans
        let within = span.Where(baseBackup => !(baseBackup.Record.Revision < _base)).ToList()
        from baseBackup in within
        where !isTrusted(baseBackup.Record) || baseBackup == within.Find(one => isTrusted(one.Record))
        select baseBackup;

    /// <summary>Selects the segments to delete, by etcd revision only, because forged file names could fake their predecessors.</summary>
    /// <param name="removed">The file names of the bundles that are deleted.</param>
    public IEnumerable<StoredSegment> Expired(IReadOnlySet<string> removed)
    {
        var left = past.BaseBackups.Where(baseBackup => !removed.Contains(baseBackup.Record.File)).ToList();
        var oldest = left.Exists(baseBackup => isTrusted(baseBackup.Record))
            ? Math.Max(_base ?? 0, left.Min(baseBackup => baseBackup.Record.Revision))
            : 0;
        return left.Take(1).SelectMany(baseBackup => baseBackup.Chains.All).Where(segment => segment.Name.Last <= oldest);
    }
}
