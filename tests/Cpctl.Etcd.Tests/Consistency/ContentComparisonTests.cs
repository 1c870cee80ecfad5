using Cpctl.Etcd.Client;
using Cpctl.Etcd.Consistency;

namespace Cpctl.Etcd.Tests.Consistency;

[Trait("Category", "Unit")]
public sealed class ContentComparisonTests
{
    [Theory]
    [InlineData("7 7 7", 3, "cp1 cp2 cp3", "")]
    [InlineData("7 8 7", 3, "cp1 cp3", "cp2")]
    [InlineData("7 8", 2, "", "cp1 cp2")] // two members have no majority
    [InlineData("7 8 9", 3, "", "cp1 cp2 cp3")]
    [InlineData("7", 1, "cp1", "")]
    [InlineData("7 7 8", 5, "", "cp1 cp2 cp3")] // the members that are down may have either hash
    [InlineData("7 7 8 7", 5, "cp1 cp2 cp4", "cp3")]
    [InlineData("7 7", 3, "cp1 cp2", "")]
    [InlineData("7 8", 3, "", "cp1 cp2")]
    [InlineData("7", 3, "", "")]
    public void Of_Hashes_NamesTheMajorityOfAllVotersAndWhoDiffers(string hashes, int voters, string majority, string differing)
    {
        var comparison = Of(hashes, voters);

        Assert.Equal((100, majority), (comparison.Revision, string.Join(' ', comparison.Majority)));
        Assert.Equal(differing, string.Join(' ', comparison.Differing));
    }

    [Fact]
    public void Of_OneCompactedInBetween_SaysNothing() =>
        Assert.Null(MemberHashComparison.Of(100, [Hash("cp1", 7, 50), Hash("cp2", 8, 60)], 2));

    /// <summary>Of voters that are down nothing is known anew: a difference stays until its member is found in a majority.</summary>
    [Theory]
    [InlineData("7 7 7", 3, "cp2", "")]
    [InlineData("7 7", 3, "cp3", "cp3")]
    [InlineData("7 7", 3, "cp1 cp2 cp3", "cp3")]
    [InlineData("7", 3, "cp1 cp2", "cp1 cp2")]
    [InlineData("7 8", 3, "cp3", "cp1 cp2 cp3")]
    public void After_ADifferenceKnownBefore_LastsUntilAMajorityHoldsTheSame(string hashes, int voters, string before, string differing) =>
        Assert.Equal(differing, string.Join(' ', Of(hashes, voters).After(before.Split(' ')).Differing));

    private static MemberHashComparison Of(string hashes, int voters) =>
        MemberHashComparison.Of(100, [.. hashes.Split(' ').Select((h, i) => Hash($"cp{i + 1}", uint.Parse(h), 50))], voters)!;

    private static ContentHash Hash(string member, uint hash, long compacted) => new(member, new EtcdHash(hash, 100, compacted));
}
