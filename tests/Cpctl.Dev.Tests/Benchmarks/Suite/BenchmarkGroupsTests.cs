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
        var rows = BenchmarkGroups.All(Options).SelectMany(group => group.Rows).ToArray();

        Assert.Distinct(rows.Select(row => row.Id));
        Assert.All(rows.Where(row => row.Goal is { Kind: not GoalKind.AtMost }), row => Assert.NotNull(row.Rival));
    }

    [Fact]
    public void All_ThreeNodes_HaveOneGoalForEveryRelease() =>
        Assert.Equal(Goal.TimesRival(0.7), BenchmarkGroups.All(Options).Single(group => group.Name == "install-three").Rows[0].Goal);

    [Theory]
    [InlineData("install", "install-one install-three")]
    [InlineData("restore rollout-one", "rollout-one restore")]
    [InlineData(
        "",
        "install-one status rollout-one join apply pods failover install-three idle rollout-three upgrade defrag "
            + "past writer-latency writer-idle backup fold restore"
    )]
    public void Chosen_Names_KeepTheOrderThatSharesClusters(string names, string expected) =>
        Assert.Equal(
            expected.Split(' '),
            BenchmarkGroups
                .Chosen(BenchmarkGroups.All(Options), names.Split(' ', StringSplitOptions.RemoveEmptyEntries))
                .Select(group => group.Name)
        );

    [Fact]
    public void Chosen_UnknownName_ListsTheGroups() =>
        Assert.Contains(
            "install-one, ",
            Assert.Throws<InvalidOperationException>(() => BenchmarkGroups.Chosen(BenchmarkGroups.All(Options), ["inst"])).Message,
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
