using Cpctl.Api.Contract;
using Cpctl.Recovery.PointsInTime;
using Microsoft.Extensions.Time.Testing;

namespace Cpctl.Recovery.Tests.PointsInTime;

[Trait("Category", "Unit")]
public sealed class PointInTimeTests
{
    private readonly FakeTimeProvider _time = new(new DateTimeOffset(2026, 7, 1, 12, 30, 0, TimeSpan.Zero));

    public PointInTimeTests() => _time.SetLocalTimeZone(TimeZoneInfo.FindSystemTimeZoneById("Europe/Berlin"));

    [Theory]
    [InlineData("latest", "the latest moment")]
    [InlineData("1000000042", "revision 1000000042")]
    [InlineData("14:02", "2026-07-01T12:02:00.000Z")]
    [InlineData("9:02:30", "2026-07-01T07:02:30.000Z")]
    [InlineData("14:31", "2026-06-30T12:31:00.000Z")]
    [InlineData("10m ago", "2026-07-01T12:20:00.000Z")]
    [InlineData("1h30m ago", "2026-07-01T11:00:00.000Z")]
    [InlineData("2 days 5 seconds ago", "2026-06-29T12:29:55.000Z")]
    [InlineData("2026-01-05 14:02", "2026-01-05T13:02:00.000Z")]
    [InlineData("2026-06-05T14:02:03.456Z", "2026-06-05T14:02:03.456Z")]
    [InlineData("2026-06-05T14:02:03-04:00", "2026-06-05T18:02:03.000Z")]
    [InlineData("now", "the latest moment")]
    [InlineData("10m", "2026-07-01T12:20:00.000Z")]
    [InlineData("2d3h", "2026-06-29T09:30:00.000Z")]
    [InlineData("1 week ago", "2026-06-24T12:30:00.000Z")]
    [InlineData("2026-06-05", "2026-06-04T22:00:00.000Z")]
    [InlineData("2026-06-05 UTC", "2026-06-05T00:00:00.000Z")]
    [InlineData("12:02Z", "2026-07-01T12:02:00.000Z")]
    [InlineData("14:02Z", "2026-06-30T14:02:00.000Z")]
    [InlineData("2026-06-05 14:02:03 UTC", "2026-06-05T14:02:03.000Z")]
    [InlineData("2026-06-05 14:02:03 +0000", "2026-06-05T14:02:03.000Z")]
    [InlineData("2026-06-05 19:32:03+05:30", "2026-06-05T14:02:03.000Z")]
    [InlineData("20260605T140203Z", "2026-06-05T14:02:03.000Z")]
    [InlineData("Fri Jun  5 14:02:03 UTC 2026", "2026-06-05T14:02:03.000Z")]
    [InlineData("Fri Jun  5 02:02:03 PM UTC 2026", "2026-06-05T14:02:03.000Z")]
    [InlineData("Fri Jun 5 16:02:03 2026 +0200", "2026-06-05T14:02:03.000Z")]
    [InlineData("Fri, 05 Jun 2026 10:02:03 -0400", "2026-06-05T14:02:03.000Z")]
    [InlineData("2026-06-05 16:02:03.123456789 +0200 CEST", "2026-06-05T14:02:03.123Z")]
    public void Parse_AsPeopleType_IsEchoedInFull(string text, string expected) =>
        Assert.Equal(expected, PointInTime.Parse(text, _time).ToString());

    [Theory]
    [InlineData("", "neither")]
    [InlineData("yesterday", "neither")]
    [InlineData("14:02 +1500", "an offset")]
    [InlineData("10ms ago", "neither")]
    [InlineData("-5", "neither")]
    [InlineData("25:00", "neither")]
    [InlineData("2026-06-05 14:02 IST", "time zone")]
    [InlineData("0001-01-01 00:00", "year")]
    [InlineData("2026-03-29 02:30", "clocks in Europe/Berlin")]
    [InlineData("2025-10-26 02:30", "clocks in Europe/Berlin")]
    public void Parse_NoMoment_IsBadInput(string text, string why) =>
        Assert.Contains(why, Assert.Throws<CpctlException>(() => PointInTime.Parse(text, _time)).Why, StringComparison.Ordinal);

    [Theory]
    [InlineData("now", true)]
    [InlineData("latest", true)]
    [InlineData("10m", true)]
    [InlineData(" 10m ago ", true)]
    [InlineData("10", false)]
    [InlineData("2026-06-05", false)]
    public void IsRelative_TextsThatCountFromThePresent(string text, bool expected) => Assert.Equal(expected, PointInTime.IsRelative(text));
}
