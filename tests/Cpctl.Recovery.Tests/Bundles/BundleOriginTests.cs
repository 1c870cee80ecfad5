using System.Text;
using Cpctl.Api.Contract;
using Cpctl.Etcd.Tests.Database;
using Cpctl.Pki.Signers;
using Cpctl.Recovery.Browsing;
using Cpctl.Recovery.Bundles;
using Cpctl.Recovery.Restore;

namespace Cpctl.Recovery.Tests.Bundles;

[Trait("Category", "Unit")]
public sealed class BundleOriginTests : IDisposable
{
    private static readonly SignerSet Other = SampleCluster.NewSigners();
    private readonly SampleBundle _sample = new();

    public void Dispose() => _sample.Dispose();

    [Fact]
    public async Task Read_SignedByItsCluster_IsTakenEverywhere()
    {
        var report = await ReadAsync(await _sample.BuildAsync());

        Assert.True(report.IsGood);
        Assert.True(report.Origin!.IsSigned);
        Assert.Equal(_sample.Signers.Cluster.Active.Pin, report.Origin.Pin);
        Assert.Null(BackupOriginRule.InPlaceObjection(report.Origin, _sample.Signers, pin: null, allowUnsigned: false));
        Assert.Null(BackupOriginRule.Objection(report.Origin, _sample.Signers.Cluster.Active.Pin));
        Assert.Null(BackupOriginRule.Objection(report.Origin, pin: null));
    }

    [Fact]
    public async Task Read_ManifestChangedSinceItWasSigned_IsNotGood()
    {
        var report = await ReadAsync(await ForgedAsync("cp1", "cp7"));

        Assert.False(report.IsGood);
        Assert.Contains("signature of the manifest is invalid", Assert.Single(report.Problems), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("\"signatures\": {", "\"signatures\": 5, \"signatures\": 5, \"x\": {")]
    [InlineData("\"cpctlVersion\"", "\"epoch\": 7, \"cpctlVersion\"")] // adds a field unknown to this release
    [InlineData("\"cpctlVersion\"", "\"formatVersion\": 1, \"cpctlVersion\"")]
    public async Task Read_SomethingAddedToWhatWasSigned_IsNotGood(string from, string to) =>
        Assert.False((await ReadAsync(await ForgedAsync(from, to))).IsGood);

    [Fact]
    public async Task Read_SignedByAnotherThanThoseInIt_IsNotGood() =>
        Assert.False((await ReadAsync(await _sample.BuildAsync(by: Other))).IsGood);

    [Fact]
    public async Task Objection_OfAnotherAuthority_IsRefusedInPlaceAndByThePin()
    {
        var origin = (await ReadAsync(await _sample.BuildAsync())).Origin!;

        Refused("not made by this cluster", BackupOriginRule.InPlaceObjection(origin, Other, pin: null, allowUnsigned: false));
        Refused("not made by this cluster", BackupOriginRule.InPlaceObjection(origin, Other, pin: null, allowUnsigned: true));
        Refused("another cluster CA", BackupOriginRule.InPlaceObjection(origin, Other, Other.Cluster.Active.Pin, allowUnsigned: true));
        Refused("another cluster CA", BackupOriginRule.Objection(origin, Other.Cluster.Active.Pin));
    }

    [Fact]
    public async Task Trust_ObjectsOfAnotherCluster_AreReadOnlyWithItsPin()
    {
        var (origin, cluster) = ((await ReadAsync(await _sample.BuildAsync())).Origin!, _sample.Signers.ClusterId);
        var usual = new BackupTrustPolicy(null, AllowUnsigned: true);

        Assert.Null(usual.Objection(origin, cluster, _sample.Signers));
        Refused("from another cluster", usual.Objection(origin, cluster, Other));
        Refused("not made by this cluster", usual.Objection(origin, Other.ClusterId, Other));
        Assert.Null((usual with { Pin = origin.Pin }).Objection(origin, cluster, Other));
    }

    [Fact]
    public async Task Objection_AuthorityWasRotatedSinceAndItsPinIsNamed_IsTakenInPlace()
    {
        var origin = (await ReadAsync(await _sample.BuildAsync())).Origin!;

        Assert.Null(BackupOriginRule.InPlaceObjection(origin, Other, _sample.Signers.Cluster.Active.Pin, allowUnsigned: false));
    }

    [Fact]
    public async Task Objection_RotationUnderWay_EveryTrustedAuthorityWillDo()
    {
        var origin = (await ReadAsync(await _sample.BuildAsync())).Origin!;
        var rotated = Other.With(
            CaKind.Cluster,
            new CaKeyRing { Active = Other.Cluster.Active, Retired = [_sample.Signers.Cluster.Active] }
        );

        Assert.Null(BackupOriginRule.InPlaceObjection(origin, rotated, pin: null, allowUnsigned: false));
    }

    [Fact]
    public async Task Objection_NotSigned_IsGoodOnABareMachineAndInPlaceOnlyWhenAllowed()
    {
        var report = await ReadAsync(await _sample.BuildAsync(unsigned: true));
        var origin = report.Origin!;

        Assert.True(report.IsGood);
        Assert.False(origin.IsSigned);
        Assert.Null(BackupOriginRule.Objection(origin, pin: null));
        Assert.Null(BackupOriginRule.Objection(origin, _sample.Signers.Cluster.Active.Pin));
        Refused("another cluster CA", BackupOriginRule.Objection(origin, Other.Cluster.Active.Pin));
        Refused(
            "origin of the backup is unknown",
            BackupOriginRule.InPlaceObjection(origin, _sample.Signers, pin: null, allowUnsigned: false)
        );
        Assert.Null(BackupOriginRule.InPlaceObjection(origin, _sample.Signers, pin: null, allowUnsigned: true));
    }

    private static void Refused(string what, CpctlException? objection)
    {
        Assert.Equal(ExitCode.Refused, objection?.Code);
        Assert.Contains(what, objection!.What, StringComparison.Ordinal);
    }

    private async Task<byte[]> ForgedAsync(string from, string to)
    {
        var files = PlainTar.Files(await _sample.BuildAsync());
        var manifest = Encoding.UTF8.GetString(files[BundleLayout.Manifest]);
        files[BundleLayout.Manifest] = Encoding.UTF8.GetBytes(manifest.Replace(from, to, StringComparison.Ordinal));
        return PlainTar.Of(files.Select(file => (file.Key, file.Value)));
    }

    private static Task<BundleVerifyResult> ReadAsync(byte[] bundle) => new BundleReader(new MemoryBytes(bundle)).ReadAsync(Cancellation);
}
