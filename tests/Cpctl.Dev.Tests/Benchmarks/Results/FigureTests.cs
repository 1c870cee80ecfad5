using Cpctl.Dev.Benchmarks.Results;

namespace Cpctl.Dev.Tests.Benchmarks.Results;

[Trait("Category", "Unit")]
public sealed class FigureTests
{
    [Theory]
    [InlineData(nameof(GoalKind.AtMost), 20, 20, true)]
    [InlineData(nameof(GoalKind.AtMost), 19, 20, false)]
    [InlineData(nameof(GoalKind.TimesRival), 2, 2, true)]
    [InlineData(nameof(GoalKind.TimesRival), 1.9, 2, false)]
    [InlineData(nameof(GoalKind.BeyondRival), 10, 10, true)]
    [InlineData(nameof(GoalKind.BeyondRival), 8, 10, false)]
    public void IsMet_ThreeRounds_ComparesTheMedians(string kind, double limit, double result, bool isMet)
    {
        var row = new Row("id", "work", Unit.Seconds, new Goal(Enum.Parse<GoalKind>(kind), limit));

        var figure = new Figure("group", row, [new(90, 9), new(20, 30), new(19, 10)]);

        Assert.Equal((20, 10, result, isMet), (figure.Ours, figure.Rival, figure.Result, figure.IsMet));
    }

    [Fact]
    public void IsMet_FailuresInOneRoundOfThree_IsFalse() =>
        Assert.False(new Figure("group", new Row("id", "work", Unit.Failures, Goal.AtMost(0)), [new(0), new(2), new(0)]).IsMet);

    [Fact]
    public void IsMet_NoRoundsOrNoRival_IsUnknown()
    {
        var row = new Row("id", "work", Unit.Seconds, Goal.TimesRival(1));

        Assert.Null(new Figure("group", row, []).IsMet);
        Assert.Null(new Figure("group", row, [new(1)]).IsMet);
        Assert.Null(new Figure("group", row, [new(1, 0)]).IsMet);
    }
}
