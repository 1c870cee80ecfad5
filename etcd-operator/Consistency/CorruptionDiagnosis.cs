using Cpctl.Etcd.Client;
using Cpctl.Etcd.Observation;

namespace Cpctl.Etcd.Consistency;

/// <summary>
/// Says whose data is wrong when an etcd member exits at startup because its data differs from a peer's (etcd's initial corruption check).
/// The member cannot know that itself. The data that a majority of all voters has counts as correct. Pure.
/// </summary>
/// <param name="Side">Whether the member agrees with the majority.</param>
/// <param name="Reason">An explanation for messages.</param>
public sealed record CorruptionDiagnosis(MajorityHashMatch Side, string Reason)
{
    /// <param name="voters">The number of voters, including the member that failed etcd's initial corruption check.</param>
    /// <param name="told">The hash that the member logged for itself, with its revision; null when it logged none.</param>
    /// <param name="then">The other voters' hashes at the logged revision, except from voters that have compacted it.</param>
    /// <param name="now">The other voters' hashes at a common current revision, except from voters that do not answer.</param>
    internal static CorruptionDiagnosis Of(
        int voters,
        EtcdHash? told,
        IReadOnlyCollection<ContentHash> then,
        IReadOnlyCollection<ContentHash> now
    )
    {
        var quorum = ClusterView.QuorumOf(voters);

        // The member failed its check, so it differs from at least one peer. If all its peers agree, it is therefore the minority.
        if (now.Count == voters - 1 && now.Count >= quorum && now.Select(Content).Distinct().Count() == 1)
        {
            return new(
                MajorityHashMatch.Minority,
                $"the other {now.Count} voters hold the same keys at revision {now.First().Hash.Revision}, and this one does not"
            );
        }

        if (told is null)
            return new(MajorityHashMatch.Unknown, $"its peers differ, and it did not report its own hash ({Groups(now)})");

        var comparable = then.Where(other => other.Hash.CompactRevision == told.CompactRevision).ToList();
        var with = comparable.Count(other => other.Hash.Hash == told.Hash) + 1;
        var against = comparable.Where(other => other.Hash.Hash != told.Hash).ToList();
        return with >= quorum
                ? new(
                    MajorityHashMatch.Majority,
                    $"it and {with - 1} other {(with == 2 ? "voter" : "voters")} hold the same keys at "
                        + $"revision {told.Revision}{(against.Count == 0 ? "" : $", and {Names(against)} not")}"
                )
            : against.GroupBy(other => other.Hash.Hash).Any(group => group.Count() >= quorum)
                ? new(MajorityHashMatch.Minority, $"{Names(against)} hold other keys at revision {told.Revision}")
            : new(
                MajorityHashMatch.Unknown,
                $"no {quorum} of {voters} voters are known to hold the same keys at revision {told.Revision} ({Groups(now)})"
            );
    }

    private static (uint Hash, long Compact) Content(ContentHash hash) => (hash.Hash.Hash, hash.Hash.CompactRevision);

    private static string Groups(IReadOnlyCollection<ContentHash> hashes) =>
        hashes.Count == 0 ? "no other voter could be asked" : string.Join(" against ", hashes.GroupBy(Content).Select(Names));

    private static string Names(IEnumerable<ContentHash> hashes) =>
        string.Join(", ", hashes.Select(hash => hash.Member).Order(StringComparer.Ordinal));
}
