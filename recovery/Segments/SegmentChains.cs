namespace Cpctl.Recovery.Segments;

/// <summary>
/// Orders one etcd cluster's segments into chains of consecutive revisions, by their file names. A chain forks if a node that was cut off
/// stores a segment after another node took over writing. Both branches hold real changes, and readers take the longer one. Pure.
/// </summary>
internal sealed class SegmentChains
{
    /// <summary>For each segment, its successor on the branch that reaches furthest, and the last segment of that branch.</summary>
    private readonly Dictionary<StoredSegment, (StoredSegment? Next, StoredSegment End)> _links = [];

    public SegmentChains(IEnumerable<StoredSegment> segments)
    {
        All = [.. segments.OrderBy(segment => segment.Name.Last).ThenBy(segment => segment.Name.Until)];
        var starting = All.ToLookup(segment => segment.Name.After);
        foreach (var segment in All.Reverse())
        {
            var next = Furthest(starting[segment.Name.Last].Where(other => other.Name.Follows(segment.Name)));
            _links[segment] = (next, next is null ? segment : _links[next].End);
        }
    }

    /// <summary>All segments, ordered by their last revision.</summary>
    public IReadOnlyList<StoredSegment> All { get; }

    /// <summary>Returns the consecutive backup segments after an etcd revision, such as a bundle's; empty if none.</summary>
    public IEnumerable<StoredSegment> After(long revision)
    {
        for (var segment = First(revision); segment is not null; segment = _links[segment].Next)
            yield return segment;
    }

    /// <summary>Returns a backup segment and its consecutive predecessors, newest first; empty if it is not stored.</summary>
    public IEnumerable<StoredSegment> Behind(SegmentName last)
    {
        SegmentName? later = null;
        foreach (var segment in All.Reverse().Where(segment => later?.Follows(segment.Name) ?? segment.Name == last))
        {
            later = segment.Name;
            yield return segment;
        }
    }

    /// <summary>The last of the consecutive backup segments after an etcd revision; null if there is none.</summary>
    public SegmentName? EndAfter(long revision) => First(revision) is { } first ? _links[first].End.Name : null;

    private StoredSegment? First(long revision) =>
        Furthest(All.Where(segment => segment.Name.After <= revision && revision < segment.Name.Last));

    private StoredSegment? Furthest(IEnumerable<StoredSegment> segments) => segments.MaxBy(segment => _links[segment].End.Name.Last);
}
