using Cpctl.Dev.Benchmarks.Results;

namespace Cpctl.Dev.Tests.Benchmarks.Results;

[Trait("Category", "Unit")]
public sealed class FigureChangeTests
{
    [Theory]
    [InlineData(new[] { 10.0, 10, 10 }, 10.9, "same")]
    [InlineData(new[] { 10.0, 10, 10 }, 11.1, "worse")]
    [InlineData(new[] { 10.0, 10, 10 }, 8.9, "better")]
    [InlineData(new[] { 10.0, 10, 14 }, 13, "same")]
    [InlineData(new[] { 6.0, 10, 10 }, 7, "same")]
    public void IsBeyondNoise_ATime_CountsOutsideTheEarlierRounds(double[] before, double now, string expected) =>
        Assert.Equal(expected, Verdict(new(Of("a", Unit.Seconds, before), Of("a", Unit.Seconds, now))));

    [Theory]
    [InlineData(new[] { 0.0, 0, 0 }, 0, "same")]
    [InlineData(new[] { 0.0, 0, 0 }, 1, "worse")]
    [InlineData(new[] { 0.0, 2, 0 }, 0, "better")]
    public void IsBeyondNoise_Failures_CountsEveryOne(double[] before, double now, string expected) =>
        Assert.Equal(expected, Verdict(new(Of("a", Unit.Failures, before), Of("a", Unit.Failures, now))));

    [Fact]
    public void Pairs_RowsThatOneRunLacks_AreLeftOut()
    {
        var pairs = FigureChange.Pairs(
            [Of("both", Unit.Seconds, 1), Of("gone", Unit.Seconds, 1), Of("failed before", Unit.Seconds), Of("fails now", Unit.Seconds, 1)],
            [Of("new", Unit.Seconds, 1), Of("both", Unit.Seconds, 2), Of("failed before", Unit.Seconds, 1), Of("fails now", Unit.Seconds)]
        );

        Assert.Equal("both", Assert.Single(pairs).Now.Row.Id);
    }

    private static string Verdict(FigureChange change) =>
        !change.IsBeyondNoise() ? "same"
        : change.IsWorse ? "worse"
        : "better";

    private static Figure Of(string id, Unit unit, params double[] rounds) =>
        new("group", new Row(id, id, unit, null), [.. rounds.Select(round => new Sample(round))]);
}
