using Cpctl.Dev.Benchmarks.Results;
using Cpctl.Dev.Benchmarks.Suite;

namespace Cpctl.Dev.Tests.Benchmarks.Suite;

[Trait("Category", "Unit")]
public sealed class BenchmarkGroupsTests
{
    private static readonly SuiteOptions Options = SuiteOptions.Of(3, [1000, 100], 500, 10);

    [Fact]
    public void All_Rows_HaveIdsOfTheirOwnAndARivalWhereTheGoalNeedsOne()
    {
        var rows = BenchmarkGroups.All(Options, 20).SelectMany(group => group.Rows).ToArray();

        Assert.Distinct(rows.Select(row => row.Id));
        Assert.All(rows.Where(row => row.Goal is { Kind: not GoalKind.AtMost }), row => Assert.NotNull(row.Rival));
    }

    [Theory]
    [InlineData(20, 0.4)]
    [InlineData(36, 0.7)]
    public void All_ThreeNodes_HaveTheGoalOfTheRelease(int minor, double factor) =>
        Assert.Equal(
            Goal.TimesRival(factor),
            BenchmarkGroups.All(Options, minor).Single(group => group.Name == "install-three").Rows[0].Goal
        );

    [Theory]
    [InlineData("install", "install-one install-three")]
    [InlineData("restore rollout-one", "rollout-one restore")]
    [InlineData("", "install-one status rollout-one join install-three idle rollout-three upgrade defrag backup restore")]
    public void Chosen_Names_KeepTheOrderThatSharesClusters(string names, string expected) =>
        Assert.Equal(
            expected.Split(' '),
            BenchmarkGroups
                .Chosen(BenchmarkGroups.All(Options, 20), names.Split(' ', StringSplitOptions.RemoveEmptyEntries))
                .Select(group => group.Name)
        );

    [Fact]
    public void Chosen_UnknownName_ListsTheGroups() =>
        Assert.Contains(
            "install-one, ",
            Assert.Throws<InvalidOperationException>(() => BenchmarkGroups.Chosen(BenchmarkGroups.All(Options, 20), ["inst"])).Message,
            StringComparison.Ordinal
        );

    [Theory]
    [InlineData(0, new[] { 100, 1000 })]
    [InlineData(3, new[] { 100 })]
    [InlineData(3, new[] { 100, 100 })]
    [InlineData(3, new[] { 0, 100 })]
    [InlineData(3, new[] { 1, 2, 3, 4 })]
    public void Of_NothingToMeasureWith_IsRefused(int rounds, int[] sizes) =>
        Assert.Throws<InvalidOperationException>(() => SuiteOptions.Of(rounds, sizes, 500, 10));
}
