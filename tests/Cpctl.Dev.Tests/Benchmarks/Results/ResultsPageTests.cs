using Cpctl.Dev.Benchmarks.Results;
using Cpctl.Dev.Benchmarks.Timelines;

namespace Cpctl.Dev.Tests.Benchmarks.Results;

[Trait("Category", "Unit")]
public sealed class ResultsPageTests
{
    private static readonly Row Install = new("install-one", "one node", Unit.Seconds, Goal.TimesRival(1), "kubeadm init");

    [Fact]
    public void Text_EveryKindOfRow_HasRivalGoalAndVerdict()
    {
        var page = ResultsPage.Text(
            Results(
                new("a", Install, [new(21, 10), new(20, 10), new(25, 11)]),
                new("a", new Row("join", "a join", Unit.Seconds, Goal.BeyondRival(8), "its API server"), [new(9, 3)]),
                new("a", new Row("status", "status", Unit.Milliseconds, Goal.AtMost(60)), [new(42)]),
                new("a", new Row("failed", "failed requests", Unit.Failures, Goal.AtMost(0)), [new(0)]),
                new("a", new Row("memory", "memory", Unit.Mebibytes, null), [new(70)]),
                new("b", new Row("cpu", "idle", Unit.PercentOfCore, Goal.AtMost(0.5)), [], "`a | b` ended:\nno")
            ),
            earlier: null
        );

        Assert.Contains("Goals: 3 met, 1 missed, 1 not measured.", page, StringComparison.Ordinal);
        Assert.Contains(
            """
            | work | cpctl | rival | result | goal | met |
            |---|---|---|---|---|---|
            | one node | 21.0 s (20.0 s to 25.0 s) | kubeadm init: 10.0 s | 2.10 × | ≤ 1.00 × | **no** |
            | a join | 9.00 s | its API server: 3.00 s | 6.00 s more | ≤ 8.00 s more | yes |
            | status | 42.0 ms |  |  | ≤ 60.0 ms | yes |
            | failed requests | 0 |  |  | none | yes |
            | memory | 70.0 MiB |  |  |  |  |
            | idle |  |  |  | ≤ 0.50 % | not measured: `a \| b` ended: no |
            """,
            page,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void Text_EarlierRunFromItsJson_ShowsWhatGotWorse()
    {
        var earlier = SuiteResults.Parse(Results(new Figure("a", Install, [new(10, 10)])).ToJson(), "results.json");

        var page = ResultsPage.Text(Results(new Figure("a", Install, [new(15, 9)])), earlier);

        Assert.Contains("Rows that both runs measured: 1. Worse: 1. Better: 0.", page, StringComparison.Ordinal);
        Assert.Contains("| one node | 10.0 s | 15.0 s | **worse** +50 % | -10 % |", page, StringComparison.Ordinal);
    }

    [Fact]
    public void Text_Timelines_GiveTheFloorAndLinkThePicturesOfTheMiddleRound()
    {
        var work = new RecordedWork(
            "install-one",
            "one node",
            [Round(30, "cpctl"), Round(12, "cpctl"), Round(20, "cpctl")],
            [Round(10, "kubeadm")]
        );
        var results = SuiteResults.Parse((Results() with { Timelines = [work] }).ToJson(), "results.json");

        var page = ResultsPage.Text(results, earlier: null);

        Assert.Contains(
            """
            | **CPU of these components** | 8.0 s | 8.0 s |
            | CPU of cpctl | 1.0 s | 0.0 s |
            | CPU of kubeadm | 0.0 s | 1.0 s |
            | **floor**: the components' CPU on 2 cores | 4.0 s | 4.0 s |
            | time | 20.0 s | 10.0 s |
            | time beside the floor | 5.0 × | 2.5 × |
            """,
            page,
            StringComparison.Ordinal
        );
        Assert.All(work.Pictures(), picture => Assert.Contains($"]({picture.File})", page, StringComparison.Ordinal));
        Assert.Contains("cpctl, one node: 20.0 s", work.Pictures()[0].Svg, StringComparison.Ordinal);

        static Timeline Round(double seconds, string installer) =>
            new(
                seconds,
                [new Bar("cp1", "etcd", 1, 2)],
                new Dictionary<string, double>
                {
                    ["etcd"] = 2,
                    ["API server"] = 6,
                    [installer] = 1,
                }
            );
    }

    [Theory]
    [InlineData("# Benchmarks")]
    [InlineData("{}")]
    [InlineData("null")]
    public void Parse_SomethingElse_NamesTheFile(string text) =>
        Assert.StartsWith(
            "x.json is not",
            Assert.Throws<InvalidOperationException>(() => SuiteResults.Parse(text, "x.json")).Message,
            StringComparison.Ordinal
        );

    private static SuiteResults Results(params Figure[] figures) =>
        new(
            new RunConditions(DateTimeOffset.UnixEpoch, "v1.20.2", "3.5.30", "cpctl", 2, 0, 3, 500),
            figures,
            [],
            new Dictionary<string, double>()
        );
}
