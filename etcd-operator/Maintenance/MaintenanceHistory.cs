namespace Cpctl.Etcd.Maintenance;

/// <summary>Recent maintenance actions. Kept only in memory; losing them is harmless.</summary>
/// <param name="Now">The time of the decision.</param>
/// <param name="CompactedAt">When etcd's old revisions were last compacted to reclaim space.</param>
/// <param name="DefragmentedAt">When each member was last defragmented.</param>
internal sealed record MaintenanceHistory(
    DateTimeOffset Now,
    DateTimeOffset? CompactedAt,
    IReadOnlyDictionary<ulong, DateTimeOffset> DefragmentedAt
)
{
    /// <summary>The first and the last revision compacted under the current NOSPACE alarm; null before the first compaction.</summary>
    internal (long First, long Last)? Compacted { get; init; }

    /// <summary>For each member, the last compacted revision at the time of its defragmentation.</summary>
    internal IReadOnlyDictionary<ulong, long> DefragmentedTo { get; init; } = new Dictionary<ulong, long>();

    /// <summary>
    /// Whether defragmentation may reclaim space that etcd does not report as free. etcd counts compacted pages as free only after the next
    /// write, which a NOSPACE alarm blocks (3.5.30 showed no free space after 26 of 60 MB were compacted). Under the alarm only deletions
    /// raise the revision, so a higher compacted revision makes defragmentation worth trying.
    /// </summary>
    /// <param name="costsLeadership">Whether the member must transfer etcd's leadership first. In that case the result is true only after a
    /// deletion was observed; otherwise leadership would rotate endlessly.</param>
    internal bool MayHaveUncountedHoles(ulong member, bool costsLeadership) =>
        Compacted is { } compacted
        && compacted.Last
            > (
                DefragmentedTo.TryGetValue(member, out var at) ? at
                : costsLeadership ? compacted.First
                : -1
            );

    internal bool CompactedWithin(TimeSpan time) => CompactedAt is { } at && Now - at < time;

    internal bool DefragmentedWithin(ulong member, TimeSpan time) => DefragmentedAt.TryGetValue(member, out var at) && Now - at < time;
}
