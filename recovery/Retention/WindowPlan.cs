using Cpctl.Recovery.Bundles;
using Cpctl.Recovery.Moments;
using Cpctl.Recovery.Segments;

namespace Cpctl.Recovery.Retention;

/// <summary>Decides which bundles and segments of one etcd keep every moment of a window restorable. Pure.</summary>
/// <param name="start">The window's start; null if there is none, and segments stay as long as a bundle before them does.</param>
/// <param name="isTrusted">Whether a bundle is known to be the cluster's. Any other makes nothing expire.</param>
internal sealed class WindowPlan(StoredPast past, DateTimeOffset? start, Func<BundleRecord, bool> isTrusted)
{
    /// <summary>The bundles at which the window's chains begin, and which therefore stay whatever the other rules say.</summary>
    public IReadOnlyList<Anchor> Needed { get; } =
        start is null ? [] : [.. past.Spans.Where(span => span[0].End!.Until >= start).SelectMany(span => Bases(span, start, isTrusted))];

    /// <summary>
    /// Selects the segments to delete. Those after the newest bundle stay: their chain may be waiting for its first bundle.
    /// </summary>
    /// <param name="removed">The file names of the bundles that are deleted.</param>
    public IEnumerable<StoredSegment> Expired(IReadOnlySet<string> removed)
    {
        var left = past.Anchors.Where(anchor => !removed.Contains(anchor.Record.File)).ToList();
        if (left.Where(anchor => isTrusted(anchor.Record)).MaxBy(anchor => anchor.Record.Revision) is not { } newest)
            return [];

        var kept = (start is null ? left : Needed).SelectMany(anchor => anchor.Chains.After(anchor.Record.Revision));
        return newest.Chains.All.Where(segment => segment.Name.Last < newest.Record.Revision).Except(kept);
    }

    private static IEnumerable<Anchor> Bases(IReadOnlyList<Anchor> span, DateTimeOffset? start, Func<BundleRecord, bool> isTrusted)
    {
        var trusted = span.Where(anchor => isTrusted(anchor.Record)).ToList();

        // The bundles from before a rotation of the CA can't be told from forged ones, so all of them stay.
        return trusted.LastOrDefault(anchor => anchor.Record.VerifiedAt <= start) is { } before
            ? [before]
            : [.. span.Except(trusted), .. trusted.Take(1)];
    }
}
