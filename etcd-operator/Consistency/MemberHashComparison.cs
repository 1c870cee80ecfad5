namespace Cpctl.Etcd.Consistency;

/// <summary>The result of comparing the members' content hashes.</summary>
/// <param name="Revision">The etcd revision up to which all keys were hashed.</param>
/// <param name="Differing">The members that differ from the majority, or all hashed members when there is no majority; empty when all
/// hashes are equal.</param>
internal sealed record MemberHashComparison(long Revision, IReadOnlyList<string> Differing)
{
    /// <summary>Names of the voters that were hashed.</summary>
    public IReadOnlyList<string> Compared { get; init; } = [];

    /// <summary>Names of the voters whose content a majority of all voters shares; empty when no majority is known.</summary>
    public IReadOnlyList<string> Majority { get; init; } = [];

    /// <summary>Compares the hashes. Returns null when there are none, or when a compaction in between made them incomparable.</summary>
    /// <param name="revision">The revision that was hashed.</param>
    /// <param name="hashes">The hashes of the voters that answered.</param>
    /// <param name="voters">How many voters there are.</param>
    public static MemberHashComparison? Of(long revision, IReadOnlyCollection<ContentHash> hashes, int voters)
    {
        if (hashes.Count == 0 || hashes.Select(h => h.Hash.CompactRevision).Distinct().Count() > 1)
            return null;

        var groups = hashes.GroupBy(h => h.Hash.Hash).OrderByDescending(g => g.Count()).ToList();
        var isMajority = groups[0].Count() * 2 > voters;
        return new MemberHashComparison(revision, Names(groups.Skip(isMajority || groups.Count == 1 ? 1 : 0).SelectMany(g => g)))
        {
            Compared = Names(hashes),
            Majority = isMajority ? Names(groups[0]) : [],
        };
    }

    /// <summary>
    /// Returns this comparison with the differing members of the previous comparison added. A member counts as differing until its hash
    /// matches that of a majority.
    /// </summary>
    /// <param name="before">The members that differed in the previous comparison.</param>
    public MemberHashComparison After(IEnumerable<string> before) =>
        this with
        {
            Differing =
            [
                .. Differing.Union(before.Except(Majority, StringComparer.Ordinal), StringComparer.Ordinal).Order(StringComparer.Ordinal),
            ],
        };

    private static string[] Names(IEnumerable<ContentHash> hashes) => [.. hashes.Select(hash => hash.Member).Order(StringComparer.Ordinal)];
}
