using Cpctl.Recovery.Bundles;
using Cpctl.Recovery.Segments;

namespace Cpctl.Recovery.Continuous;

/// <summary>What a writer knows about its chain at the destination. Pure.</summary>
/// <param name="Head">The newest stored segment; null if there is none.</param>
/// <param name="Bundle">The newest bundle that the chain leads on from; null if there is none, and no moment can be restored.</param>
/// <param name="Bytes">The size of the segments since that bundle.</param>
/// <param name="Count">Their number.</param>
internal sealed record ChainState(SegmentName? Head, BundleRecord? Bundle, long Bytes, int Count)
{
    /// <summary>A restore fetches this many segments from a bucket in about a minute.</summary>
    internal const int MostSegments = 20_000;

    /// <summary>Why the chain needs a new bundle; null if it does not.</summary>
    public string? Need =>
        Bundle is null ? "no bundle precedes the segments"
        : Bytes > Bundle.SizeBytes || Count > MostSegments ? "the segments have outgrown their bundle"
        : null;

    /// <param name="bundles">The cluster's own verified bundles of this etcd.</param>
    public static ChainState Of(SegmentName? head, IEnumerable<BundleRecord> bundles, SegmentChains chains)
    {
        foreach (var bundle in bundles.OrderByDescending(bundle => bundle.Revision))
        {
            var since = chains.After(bundle.Revision).ToList();
            if (head is null || head.Last <= bundle.Revision || since.Any(segment => segment.Name == head))
                return new ChainState(head, bundle, since.Sum(segment => segment.SizeBytes), since.Count);
        }

        return new ChainState(head, null, 0, 0);
    }

    /// <summary>The state after one more segment is stored.</summary>
    public ChainState With(SegmentName next, long bytes) =>
        (Head is not null && next.Follows(Head)) || next.After <= Bundle?.Revision
            ? new ChainState(next, Bundle, Bytes + bytes, Count + 1)
            : new ChainState(next, null, 0, 0);
}
