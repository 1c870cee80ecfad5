using Cpctl.Recovery.Bundles;
using Cpctl.Recovery.Segments;

namespace Cpctl.Recovery.Continuous;

/// <summary>The state of the continuous backup's chain: its gap-free series of stored segments (files of etcd changes).</summary>
/// <param name="Head">The newest stored segment; null if there is none.</param>
/// <param name="Bundle">The newest bundle on which the chain builds; null if there is none, so that nothing can be restored.</param>
/// <param name="Bytes">The size of the segments since that bundle.</param>
/// <param name="Count">The number of those segments.</param>
internal sealed record BackupChainState(SegmentName? Head, BundleMetadata? Bundle, long Bytes, int Count)
{
    /// <summary>The maximum number of segments after one bundle. A restore fetches this many from a bucket in about a minute.</summary>
    internal const int MostSegments = 20_000;

    /// <summary>The etcd revision from which the destination's segments are listed. Segments that start earlier are ignored.</summary>
    public long First { get; private init; }

    /// <summary>The etcd revision at which the continuous backup's gap-free run of stored segments starts.</summary>
    public long Begins { get; private init; }

    /// <summary>Why the continuous backup needs a new bundle (full backup); null if it does not.</summary>
    public string? Need =>
        Bundle is null ? "no bundle precedes the segments"
        : Bytes > Bundle.SizeBytes || Count > MostSegments ? "the segments have outgrown their bundle"
        : null;

    /// <param name="bundles">Verified backup bundles that this cluster made from its current etcd data.</param>
    public static BackupChainState Of(SegmentName? head, IEnumerable<BundleMetadata> bundles, SegmentChains chains)
    {
        // Walk the chain backwards from its verified newest segment, so that a forged file name can't mislead the search.
        List<StoredSegment> chain = head is null ? [] : [.. chains.Behind(head)];
        var begins = chain is [.., var first] ? first.Name.After : head?.Last ?? 0;
        if (bundles.Where(bundle => bundle.Revision >= begins).MaxBy(bundle => bundle.Revision) is not { } newest)
            return new BackupChainState(head, null, 0, 0);

        var since = chain.FindAll(segment => segment.Name.Last > newest.Revision);
        return new BackupChainState(head, newest, since.Sum(segment => segment.SizeBytes), since.Count)
        {
            First = since is [.., var oldest] ? oldest.Name.After : head?.After ?? 0,
            Begins = head is null ? newest.Revision : begins,
        };
    }

    /// <summary>
    /// Returns the state after a segment was lost before its upload. The chain then has a gap, unless the bundle contains that segment's
    /// changes.
    /// </summary>
    public BackupChainState Without(SegmentName lost) => lost.Last <= Bundle?.Revision ? this : this with { Bundle = null };

    /// <summary>Returns the continuous backup's state after one more segment is stored.</summary>
    public BackupChainState With(SegmentName next, long bytes) =>
        (Head is not null && next.Follows(Head)) || next.After <= Bundle?.Revision
            ? this with
            {
                Head = next,
                Begins = Head is not null && next.Follows(Head) ? Begins : next.After,
                Bytes = Bytes + bytes,
                Count = Count + 1,
            }
            : new BackupChainState(next, null, 0, 0) { First = next.After };
}
