using System.Globalization;
using Cpctl.Api.Contract.Resources;
using CsCheck;

namespace Cpctl.Api.Tests.Contract.Resources;

[Trait("Category", "Unit")]
public sealed class CronScheduleTests
{
    [Theory]
    [InlineData("0 */6 * * *", "UTC", "2026-11-23T06:00:00Z", "2026-11-23T12:00:00Z")]
    [InlineData("0 2 * * *", "Europe/Berlin", "2026-07-01T12:00:00Z", "2026-07-02T00:00:00Z")]
    [InlineData("0 2 * * *", "Europe/Berlin", "2026-12-01T12:00:00Z", "2026-12-02T01:00:00Z")]
    [InlineData("30 2 * * *", "Europe/Berlin", "2026-03-28T12:00:00Z", "2026-03-29T01:00:00Z")] // half past two does not exist that night
    [InlineData("30 2 * * *", "Europe/Berlin", "2026-10-25T00:30:00Z", "2026-10-26T01:30:00Z")] // occurs twice that night, runs once
    [InlineData("0 0 29 2 *", "UTC", "2026-01-01T00:00:00Z", "2028-02-29T00:00:00Z")]
    public void Next_OfASchedule_IsByItsOwnClock(string fields, string zone, string after, string next) =>
        Assert.Equal(At(next), CronSchedule.Parse(fields, zone).Next(At(after)));

    /// <summary>The days of February 2027, which begins on a Monday.</summary>
    [Theory]
    [InlineData("0 3 1 * 0", "1 7 14 21 28")]
    [InlineData("30 4 1,15 * 5", "1 5 12 15 19 26")] // the example of crontab(5)
    [InlineData("0 3 30 2 MON", "1 8 15 22")]
    [InlineData("0 3 1-7 * 7", "1 2 3 4 5 6 7 14 21 28")]
    [InlineData("0 3 1-31/10 * 1", "1 8 11 15 21 22")]
    [InlineData("0 3 */10 * 1", "1")] // a leading star means both day fields must match
    [InlineData("0 3 */2 * 1", "1 15")]
    [InlineData("0 3 1-7 * */7", "7")]
    [InlineData("0 3 ? * 0", "7 14 21 28")]
    [InlineData("0 3 * * 0#1", "7")]
    [InlineData("0 3 L * 1", "1 8 15 22 28")]
    [InlineData("0 3 1 3 0", "")]
    public void Upcoming_BothDayFields_AreJoinedAsInCrontab(string fields, string days) =>
        Assert.Equal(
            days,
            string.Join(
                ' ',
                CronSchedule
                    .Parse(fields, "Europe/Berlin")
                    .Upcoming(At("2027-02-01T00:00:00+01:00"))
                    .TakeWhile(time => time is { Year: 2027, Month: 2 })
                    .Select(time => time.Day)
            )
        );

    [Theory]
    [InlineData("0 3 32 * 0", "UTC")]
    [InlineData("61 * * * *", "UTC")]
    [InlineData("* * * *", "UTC")]
    [InlineData("H 3 * * *", "UTC")]
    [InlineData("* * * * *", "Europe/Atlantis")]
    public void Parse_WhatCantBeKept_SaysWhy(string fields, string zone) =>
        Assert.Throws<FormatException>(() => CronSchedule.Parse(fields, zone));

    [Fact]
    public void Next_OfAnything_IsLater() =>
        Gen.Select(
                Gen.Int[0, 59],
                Gen.Int[0, 23],
                Gen.Int[0, 400_000_000],
                Gen.OneOf(Gen.Const("UTC"), Gen.Const("Europe/Berlin"), Gen.Const("America/New_York"))
            )
            .Seeded()
            .Sample(
                (minute, hour, seconds, zone) =>
                {
                    var now = At("2020-01-01T00:00:00Z").AddSeconds(seconds);
                    var next = CronSchedule.Parse($"{minute} {hour} * * *", zone).Next(now);
                    Assert.InRange(next!.Value - now, TimeSpan.FromTicks(1), TimeSpan.FromHours(25));
                }
            );

    private static DateTimeOffset At(string text) => DateTimeOffset.Parse(text, CultureInfo.InvariantCulture);
}
