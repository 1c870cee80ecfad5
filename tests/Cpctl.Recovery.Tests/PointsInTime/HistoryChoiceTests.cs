using Cpctl.Api.Contract;
using Cpctl.Recovery.PointsInTime;

namespace Cpctl.Recovery.Tests.PointsInTime;

/// <summary>A destination with several histories. The first one is epoch 1, and was written from 03:04:05 to 03:06:00.</summary>
[Trait("Category", "Unit")]
public sealed class HistoryChoiceTests
{
    private static DateTimeOffset At(int minutes) => StoredChain.Start.AddMinutes(minutes);

    [Theory]
    [InlineData(4, false)]
    [InlineData(3, true)]
    [InlineData(2, true)]
    public async Task Latest_HistoriesFollowEachOther_IsTheLastInTime(long epoch, bool namesTheOther)
    {
        using var chain = await StoredChain.CreateAsync();
        await chain.AddBundleAsync(chain.HistoryOf(3, "aa"), At(10));
        chain.AddSegment(chain.HistoryOf(3, "aa"), At(11));
        await chain.AddBundleAsync(chain.HistoryOf(epoch, "bb"), At(20));
        chain.AddSegment(chain.HistoryOf(epoch, "bb"), At(21));

        using var bundle = await chain.OpenAsync("latest");

        Assert.Equal(("bb", At(21)), (bundle.Report.Manifest.Cluster.EtcdClusterId, bundle.Time));
        Assert.Equal(
            namesTheOther,
            bundle.Moment!.Derivation.EndsWith("; epoch 3 (etcd aa) ended earlier, at 2026-01-02T03:16:00Z", StringComparison.Ordinal)
        );
        Assert.EndsWith($"epoch {epoch}, written at 2026-01-02T03:26:00.000Z", bundle.DisplayWithTime, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("latest", 30)]
    [InlineData("latest", 12)]
    [InlineData("2026-01-02T03:16:30Z", 30)]
    [InlineData("10", 30)]
    public async Task Open_TwoHistoriesHaveTheMoment_IsRefusedWithABundleOfEach(string at, int secondEnds)
    {
        using var chain = await StoredChain.CreateAsync(segments: 0);
        var first = await chain.AddBundleAsync(chain.HistoryOf(2, "aa"), At(10));
        chain.AddSegment(chain.HistoryOf(2, "aa"), At(20));
        var second = await chain.AddBundleAsync(chain.HistoryOf(3, "bb"), At(11));
        chain.AddSegment(chain.HistoryOf(3, "bb"), At(secondEnds));

        var error = await Assert.ThrowsAsync<CpctlException>(() => chain.OpenAsync(at));

        Assert.Equal(ExitCode.Refused, error.Code);
        Assert.Contains(
            "epoch 2 (etcd aa) was written from 2026-01-02T03:14:05Z to 2026-01-02T03:25:00Z",
            error.Why,
            StringComparison.Ordinal
        );
        foreach (var (file, epoch, etcd) in new[] { (first, 2, "aa"), (second, 3, "bb") })
        {
            Assert.Contains($"{file} for epoch {epoch} (etcd {etcd})", error.Remedy, StringComparison.Ordinal);
            using var named = await StoredChain.OpenAsync(file, at, chain.KeyFile);
            Assert.Equal((etcd, 10), (named.Report.Manifest.Cluster.EtcdClusterId, named.Revision));
        }
    }

    [Fact]
    public async Task Latest_IsResumedAndAnEarlierHistoryHasItsRevision_IsTheSameMoment()
    {
        using var chain = await StoredChain.CreateAsync();
        await chain.AddBundleAsync(chain.HistoryOf(2, "bb"), At(20));
        chain.AddSegment(chain.HistoryOf(2, "bb"), At(21));
        using var begun = await chain.OpenAsync("latest");

        var source = PointInTimeReader.ResumedSource(new(chain.Place, "latest", [chain.KeyFile]), begun.Display);
        using var resumed = await PointInTimeReader.OpenAsync(StoredChain.Access, source, TestContext.Current.CancellationToken);

        Assert.Equal("10", source.At);
        Assert.Equal(begun.Display, resumed.Display);
    }

    [Fact]
    public async Task Latest_ALaterEpochHasNoBundle_SaysSo()
    {
        using var chain = await StoredChain.CreateAsync();
        chain.AddSegment(chain.HistoryOf(2, "aa"), At(10));

        var error = await Assert.ThrowsAsync<CpctlException>(() => chain.OpenAsync("latest"));

        Assert.Equal("epoch 2 has changes until 2026-01-02T03:15:00Z, but no bundle that they follow", error.Why);
        Assert.Contains("use --at 14.", error.Remedy, StringComparison.Ordinal);
        using var earlier = await chain.OpenAsync("14");
        await chain.AddBundleAsync(chain.HistoryOf(3, "bb"), At(20));
        using var later = await chain.OpenAsync("latest");
        Assert.Equal((1, 3), (earlier.Report.Manifest.Cluster.Epoch, later.Report.Manifest.Cluster.Epoch));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Latest_TheNewestBundleIsDamaged_DoesNotFallBackToOlderData(bool isTruncated)
    {
        using var chain = await StoredChain.CreateAsync();
        Damage(await chain.AddBundleAsync(chain.HistoryOf(2, "aa"), At(10)), isTruncated);

        var error = await Assert.ThrowsAsync<CpctlException>(() => chain.OpenAsync("latest"));

        Assert.EndsWith("cpctl-20260102T031405Z-cp1.tar is damaged", error.What, StringComparison.Ordinal);
        Assert.EndsWith("use --at 14.", error.Remedy, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Latest_AnEarlierBundleLeadsPastADamagedOne_ReachesTheEnd()
    {
        using var chain = await StoredChain.CreateAsync();
        Damage(await chain.AddBundleAsync(chain.History, StoredChain.Start.AddSeconds(1)), isTruncated: false);

        using var bundle = await chain.OpenAsync("latest");

        Assert.Equal(14, bundle.Revision);
        Assert.Contains("skipped cpctl-20260102T030406Z-cp1.tar (", bundle.Moment!.Derivation, StringComparison.Ordinal);
    }

    private static void Damage(string file, bool isTruncated)
    {
        var content = File.ReadAllBytes(file);
        content[content.Length * 3 / 4] ^= 1;
        File.WriteAllBytes(file, isTruncated ? content[..^1] : content);
    }
}
