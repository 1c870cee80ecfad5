using Cpctl.Api.Contract.Resources;
using Cpctl.StaticPods.Rollouts;

namespace Cpctl.StaticPods.Tests.Rollouts;

[Trait("Category", "Unit")]
public sealed class UpdateWindowsTests
{
    private static readonly UpdateWindow Night = new() { Schedule = "0 2 * * *", Duration = "3h" };

    [Theory]
    [InlineData("2026-01-01T01:59:59Z", null)]
    [InlineData("2026-01-01T02:00:00Z", "2026-01-01T05:00:00Z")]
    [InlineData("2026-01-01T04:59:59Z", "2026-01-01T05:00:00Z")]
    [InlineData("2026-01-01T05:00:00Z", null)]
    public void OpenUntil_OneWindow_IsOpenFromItsMomentOn(string now, string? closes) =>
        Assert.Equal(Time(closes), UpdateWindows.OpenUntil([Night], Time(now)!.Value));

    [Fact]
    public void OpenUntil_Overlapping_IsTheLatest()
    {
        var now = Time("2026-01-01T03:30:00Z")!.Value;
        Assert.Equal(
            Time("2026-01-01T07:00:00Z"),
            UpdateWindows.OpenUntil([Night, Night with { Schedule = "0 3 * * *", Duration = "4h" }], now)
        );
        Assert.Equal(Time("2026-01-01T06:00:00Z"), UpdateWindows.OpenUntil([Night with { Schedule = "0 * * * *" }], now));
        Assert.Null(UpdateWindows.OpenUntil([], now));
    }

    [Fact]
    public void OpenUntil_TimeZone_Counts()
    {
        var berlin = Night with { TimeZone = "Europe/Berlin" };
        Assert.Equal(Time("2026-07-01T03:00:00Z"), UpdateWindows.OpenUntil([berlin], Time("2026-07-01T00:00:00Z")!.Value));
        Assert.Equal(Time("2026-01-01T01:00:00Z"), UpdateWindows.NextOpening([Night, berlin], Time("2026-01-01T00:00:00Z")!.Value));
    }

    private static DateTimeOffset? Time(string? text) =>
        text is null ? null : DateTimeOffset.Parse(text, System.Globalization.CultureInfo.InvariantCulture);
}
