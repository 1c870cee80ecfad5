using Cpctl.Recovery.Bundles;
using Cpctl.Recovery.Moments;
using Cpctl.Recovery.Segments;

namespace Cpctl.Recovery.Retention;

/// <summary>Decides which bundles and segments of one etcd keep every moment of a window restorable. Pure.</summary>
/// <param name="start">The window's start; null if there is none, and segments stay as long as a bundle before them does.</param>
/// <param name="isTrusted">Whether a bundle is known to be the cluster's. Any other makes nothing expire.</param>
internal sealed class WindowPlan(StoredPast past, DateTimeOffset? start, Func<BundleRecord, bool> isTrusted)
{
    /// <summary>The revision of the newest bundle from before the window; null if the window begins before all of them.</summary>
    private readonly long? _base = past
        .Anchors.Where(anchor => isTrusted(anchor.Record) && anchor.Record.VerifiedAt <= start)
        .Max(anchor => (long?)anchor.Record.Revision);

    /// <summary>
    /// The bundles at which the window's chains begin, and which therefore stay whatever the other rules say. Bundles from before a
    /// rotation of the CA can't be told from forged ones, so each of them stays as well.
    /// </summary>
    public IEnumerable<Anchor> Needed =>
        from span in start is null ? [] : past.Spans
        let within = span.Where(anchor => !(anchor.Record.Revision < _base)).ToList()
        from anchor in within
        where !isTrusted(anchor.Record) || anchor == within.Find(one => isTrusted(one.Record))
        select anchor;

    /// <summary>
    /// Selects the segments to delete, by revisions alone: the name of a forged segment can change which chains there seem to be.
    /// </summary>
    /// <param name="removed">The file names of the bundles that are deleted.</param>
    public IEnumerable<StoredSegment> Expired(IReadOnlySet<string> removed)
    {
        var left = past.Anchors.Where(anchor => !removed.Contains(anchor.Record.File)).ToList();
        var oldest = left.Exists(anchor => isTrusted(anchor.Record)) ? Math.Max(_base ?? 0, left.Min(anchor => anchor.Record.Revision)) : 0;
        return left.Take(1).SelectMany(anchor => anchor.Chains.All).Where(segment => segment.Name.Last <= oldest);
    }
}
