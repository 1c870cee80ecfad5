using System.Text;
using Cpctl.Api.Contract.Resources;
using Cpctl.Updates.Releases;

namespace Cpctl.Updates.Tests.Releases;

[Trait("Category", "Unit")]
public sealed class SignedReleaseIndexTests
{
    /// <summary>A public key made by minisign 0.11, like both test signatures.</summary>
    private const string Key = "RWSknsp4FkvhB3883oWjgvEhztGO1mfQnYXXbIH2vr1WZhqfrEkFkCyC";
    private const string OtherKey = "RWRPVe/ASOcaQ0W4xHzT3J9rj7PMCiNm1dRSsuJljMXO8SJL+4XwAzd1";

    private const string Text =
        """{"apiVersion":"cpctl.dev/v1beta1","kind":"ReleaseIndex","sequence":7,"expires":"2026-02-01T00:00:00Z","releases":[{"name":"v1.20.3","kubernetes":"v1.20.3","etcd":"3.5.31","channels":["stable"],"published":"2025-12-20T00:00:00Z"}]}"""
        + "\n";

    private const string OfHash =
        "untrusted comment: signature from minisign secret key\nRUSknsp4FkvhByZFROFU+7GuVnoJjJ5y4kc2XAVG4sFwgoS0JBrTumXutjYUTXQAKUQQeOsNtJq4KYWURVBHpMDtc46cI8/dbAM=\n"
        + "trusted comment: index 7\n4ZbjgvuAJZKuLcHump1lsBapOMYtYsH5jp5/2i5Obev9F2/2qfmYgT+tITXX/n0H2LOggeUo6L1bbQwGTppYBQ==\n";

    private const string OfFile =
        "untrusted comment: signature from minisign secret key\nRWSknsp4FkvhB9tVv0NSueoHQpMPfepAVq4F1V9WmjcoW8HruC3VXXJr+KOCmJz6IVnIgBnDAdYGEIbrBZdOHqrs23Ic14PE4QU=\n"
        + "trusted comment: index 7\nOFT/jgyGsxJ4i3Icy8gYfrR86oouSXoTxm6Giwg8j8R5S3oAkgDd6BKC44aL9tdiKXL3DKMIX01Y78wvouHvCw==\n";

    private static readonly DateTimeOffset Now = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    [Theory]
    [InlineData(OfHash)]
    [InlineData(OfFile)]
    public void Open_SignedByMinisign_IsRead(string signature)
    {
        var index = Of(Text, signature).Open([OtherKey, Key], seen: 7, Now);

        Assert.Equal((7, "v1.20.3"), (index.Sequence, index.Releases[0].Name));
    }

    [Theory]
    [InlineData(OfHash)]
    [InlineData(OfFile)]
    public void Open_AnythingChanged_IsRefused(string signature)
    {
        Refuses("does not match", Of(Text.Replace("v1.20.3", "v1.20.4", StringComparison.Ordinal), signature));
        Refuses("does not match", Of(Text[..^20], signature));
        Refuses("trusted comment", Of(Text, signature.Replace("index 7", "index 8", StringComparison.Ordinal)));
        Refuses("not one of minisign", Of(Text, signature[..^20]));
        Refuses("not signed", Of(Text, ""));
    }

    [Fact]
    public void Open_UnknownKey_NamesBoth()
    {
        var refusal = Assert.Throws<InvalidDataException>(() => Of(Text, OfHash).Open([OtherKey], null, Now));

        Assert.Equal("it is signed with key 7E14B1678CA9EA4, and the public keys are 431AE748C0EF554F", refusal.Message);
    }

    [Fact]
    public void Open_OldOrExpired_IsRefused()
    {
        var index = Of(Text, OfHash);
        Refuses("index 8 was accepted before", index, seen: 8);
        Refuses("it expired 2026-02-01", index, seen: 7, daysLater: 31);
    }

    [Theory]
    [InlineData("{", "not an index of releases")]
    [InlineData("null", "a later cpctl may be needed")]
    [InlineData("""{"apiVersion":"cpctl.dev/v2","kind":"ReleaseIndex"}""", "it is cpctl.dev/v2 ReleaseIndex")]
    [InlineData("""{"apiVersion":"cpctl.dev/v1beta1","kind":"ReleaseIndex","sequence":1}""", "expires is missing")]
    [InlineData("""{"apiVersion":"cpctl.dev/v1beta1","kind":"ReleaseIndex","sequence":0}""", "sequence")]
    public void Open_SignedNonsense_IsRefused(string text, string named)
    {
        var publisher = new TestPublisher();

        Refuses(named, publisher.Sign(Encoding.UTF8.GetBytes(text)), publisher.PublicKey);
    }

    public static TheoryData<string, Release> BadReleases
    {
        get
        {
            var good = TestPublisher.Release("v1.30.2", Now);
            return new()
            {
                { "its name must", good with { Name = "a b" } },
                { "is not a version of Kubernetes", good with { Kubernetes = "1.30.2" } },
                { "is not a version of etcd", good with { Etcd = "v3.5" } },
                { "in no channel", good with { Channels = [] } },
                { "published is missing", good with { Published = null } },
                { "from contains", good with { From = ["1.30"] } },
                { "is not an image", good with { Images = ["coredns@sha256:" + new string('0', 64)] } },
                { "is not an image", good with { Images = ["etcd@sha256:00"] } },
                { "two releases have the name other", good with { Name = "other" } },
            };
        }
    }

    [Theory]
    [MemberData(nameof(BadReleases))]
    public void Read_ReleaseThatCannotBe_IsNamed(string named, Release release)
    {
        var publisher = new TestPublisher();
        var index = TestPublisher.Index(Now, 1, TestPublisher.Release("v1.30.1", Now) with { Name = "other" }, release);

        Refuses(named, publisher.Sign(index), publisher.PublicKey);
    }

    [Fact]
    public void Open_TooLarge_IsRefusedBeforeAnythingElse() =>
        Refuses("at most 1048576", new SignedReleaseIndex(new byte[SignedReleaseIndex.LargestBytes + 1], ""));

    private static SignedReleaseIndex Of(string text, string signature) => new(Encoding.UTF8.GetBytes(text), signature);

    private static void Refuses(string why, SignedReleaseIndex index, string key = Key, long? seen = null, int daysLater = 0)
    {
        var refusal = Assert.Throws<InvalidDataException>(() => index.Open([key], seen, Now.AddDays(daysLater)));
        Assert.Contains(why, refusal.Message, StringComparison.Ordinal);
    }
}
