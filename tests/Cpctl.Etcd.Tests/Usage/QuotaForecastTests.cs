using Cpctl.Etcd.Usage;

namespace Cpctl.Etcd.Tests.Usage;

[Trait("Category", "Unit")]
public sealed class QuotaForecastTests
{
    private const long Quota = 2_000_000_000;

    /// <summary>The sizes are in MB, and a compaction ends a tooth every five minutes.</summary>
    [Theory]
    [InlineData(5, 0, 20, 0, false)]
    [InlineData(800, 0, 500, 0, false)]
    [InlineData(300, 0, 20, 400, false)]
    [InlineData(500, 0.5, 50, 0, false)]
    [InlineData(5, 1.5, 0, 0, false)]
    [InlineData(500, 2, 50, 0, true)]
    public void Next_TwoHours_WarnOnlyOfLastingGrowth(int start, double perMinute, int tooth, int step, bool warns)
    {
        var minutes = Warnings(120, minute => start + (perMinute * minute) + (tooth * (minute % 5) / 5) + (minute > 50 ? step : 0));

        Assert.Equal(warns, minutes.Count > 0);
    }

    [Fact]
    public void Next_RunawayWriter_WarnsBeforeHalfOfTheQuota() => Assert.InRange(Warnings(4, minute => 20 + (400 * minute))[0], 1, 2);

    [Theory]
    [InlineData(6_000, 0, 1_000, 10L)]
    [InlineData(6_000, 0, 100_000, null)]
    [InlineData(6_000, 60, 100_000, 100_000L)]
    public void SecondsToFill_Rewrites_CountOnlyIfNoCompactionComesFirst(long written, long added, long room, long? expected) =>
        Assert.Equal(expected, new UsageSinceCompaction(60, written, added).SecondsToFill(room));

    private static List<double> Warnings(int minutes, Func<double, double> megabytes)
    {
        var (forecast, warnings) = (new QuotaForecast(), new List<double>());
        for (var second = 0; second < minutes * 60; second += 5)
        {
            if (forecast.Next(DateTimeOffset.UnixEpoch.AddSeconds(second), (long)(megabytes(second / 60.0) * 1e6), Quota) is not null)
                warnings.Add(second / 60.0);
        }

        return warnings;
    }
}
