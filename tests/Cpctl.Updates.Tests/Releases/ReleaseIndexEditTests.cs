using Cpctl.Api.Contract.Resources;
using Cpctl.Updates.Releases;

namespace Cpctl.Updates.Tests.Releases;

[Trait("Category", "Unit")]
public sealed class ReleaseIndexEditTests
{
    private static readonly DateTimeOffset Now = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private static readonly string Digest = "etcd@sha256:" + new string('a', 64);

    [Theory]
    [InlineData("v1.30.2", true)]
    [InlineData("v1.30.3", false)]
    public void Apply_ReleaseOfTheSameName_KeepsDateAndWhatIsNotGivenWithTheSameVersionsAlone(string kubernetes, bool isSame)
    {
        var release = TestPublisher.Release("v1.30.2", Now) with { Name = "june", Images = [Digest], SecurityFixes = ["CVE-1"] };
        var first = Apply(null, release, Now.AddDays(-3));

        var promoted = release with { Kubernetes = kubernetes, Channels = ["fast", "stable"], Images = [], SecurityFixes = [] };
        var changed = Assert.Single(Apply(first, promoted, Now).Releases);

        Assert.Equal(isSame ? Now.AddDays(-3) : Now, changed.Published);
        Assert.Equal(isSame ? [Digest] : [], changed.Images);
        Assert.Equal(isSame ? ["CVE-1"] : [], changed.SecurityFixes);
        Assert.Equal(["fast", "stable"], changed.Channels);
    }

    [Fact]
    public void Apply_OtherImagesUnderTheSameName_AreAsYoungAsTheyAre()
    {
        var release = TestPublisher.Release("v1.30.2", Now);
        var first = Apply(null, release, Now.AddDays(-3));

        var changed = Assert.Single(Apply(first, release with { Images = [Digest] }, Now).Releases);

        Assert.Equal(Now, changed.Published);
    }

    [Theory]
    [InlineData(null, "0.2.0", -3)]
    [InlineData("0.2.1", "0.2.1", 0)]
    public void Apply_ReleaseWithCpctlAgain_KeepsItsVersionOrIsANewRelease(string? given, string expected, int days)
    {
        var release = TestPublisher.Release("v1.30.2", Now) with { Cpctl = "0.2.0" };

        var changed = Assert.Single(Apply(Apply(null, release, Now.AddDays(-3)), release with { Cpctl = given }, Now).Releases);

        Assert.Equal((expected, Now.AddDays(days)), (changed.Cpctl, changed.Published));
    }

    [Theory]
    [InlineData("v0.2.0", "kubelet", "not a version of cpctl")]
    [InlineData(null, "cpctl", "names no version of cpctl")]
    [InlineData("0.2.0", "etcd", "pins etcd twice")]
    [InlineData("0.2.0", "pause", "is not an image")]
    public void Apply_ReleaseThatCantBe_IsRefused(string? cpctl, string component, string why)
    {
        var release = TestPublisher.Release("v1.30.2", Now) with { Cpctl = cpctl, Images = [Digest, component + Digest[4..]] };

        Assert.Contains(why, Assert.Throws<InvalidDataException>(() => Apply(null, release, Now)).Message, StringComparison.Ordinal);
    }

    // Operators of earlier builds refuse an index whose field "images" names CoreDNS.
    [Fact]
    public void Apply_PinOfCoreDns_HasAFieldOfItsOwnAndIsKept()
    {
        var (release, pin) = (TestPublisher.Release("v1.34.3", Now), "coredns" + Digest[4..]);

        var again = Assert.Single(Apply(Apply(null, release with { Images = [pin, Digest] }, Now), release, Now).Releases);

        Assert.Equal([Digest], again.Images);
        Assert.Equal([pin], again.AddonImages);
        Assert.Contains(new ReleaseImage("coredns", "v1.12.1", Digest[5..]), ReleaseImage.Of(again));
    }

    private static ReleaseIndex Apply(ReleaseIndex? before, Release release, DateTimeOffset now) =>
        new ReleaseIndexEdit { Release = release, ValidFor = TimeSpan.FromDays(30) }.Apply(before, now);
}
