using Cpctl.Dev.Benchmarks.Results;
using Cpctl.Dev.Benchmarks.Suite;
using Cpctl.DevCluster;

namespace Cpctl.Dev.Tests.Benchmarks.Suite;

[Trait("Category", "Unit")]
public sealed class SuiteRunTests
{
    [Fact]
    public async Task RunAsync_AGroupFails_KeepsWhatIsCompleteAndGoesOn()
    {
        IBenchmarkGroup[] groups = [new Group("first", new TimeoutException("no answer")), new Group("second"), new Group("third")];
        var conditions = new RunConditions(DateTimeOffset.UnixEpoch, "v1.20.2", "3.5.30", "cpctl", 2, 0, Rounds: 2, 500);
        var run = new SuiteRun(conditions, groups, groups[..2], Progress.Silent);
        var written = new List<string>();

        await run.RunAsync(new SharedCluster(null!, Progress.Silent), WriteAsync, TestContext.Current.CancellationToken);

        Assert.Equal(
            [
                "2, no answer, the run has not come this far, the run has not come this far, `--only` left out third, `--only` left out third",
                "2, no answer, 2, 6, `--only` left out third, `--only` left out third",
            ],
            written
        );
        Assert.True(run.HasFailed);

        Task WriteAsync(SuiteResults results)
        {
            written.Add(string.Join(", ", results.Figures.Select(figure => figure.WhyNotMeasured ?? $"{figure.Ours}")));
            return Task.CompletedTask;
        }
    }

    [Fact]
    public async Task RunInTurnsAsync_TwoBuilds_AlternateUntilAGroupFailsAndKeepEveryRound()
    {
        IBenchmarkGroup[] groups = [new Group("first"), new Group("second", new TimeoutException("no answer"))];
        var conditions = new RunConditions(DateTimeOffset.UnixEpoch, "v1.20.2", "3.5.30", "now", 2, 0, Rounds: 3, 500);
        var now = new SuiteRun(conditions, groups, groups, Progress.Silent);
        var before = new SuiteRun(conditions with { Cpctl = "before" }, groups, groups, Progress.Silent);
        var steps = new List<string>();

        await now.RunInTurnsAsync(before, TakeTurnAsync, WriteAsync);

        Assert.Equal("before now now before before now written before now written", string.Join(' ', steps));
        Assert.Equal([6, 6, 0, 0], before.Results.Figures.Select(figure => figure.Rounds.Count));
        Assert.Contains("| a | 2.00 s | 2.00 s | the same 0 % |  |", ResultsPage.Summary(now.Results, before.Results, isInTurns: true));

        Task TakeTurnAsync(SuiteRun run, IBenchmarkGroup group)
        {
            steps.Add(run.Results.Conditions.Cpctl);
            return run.MeasureAsync(group, new SharedCluster(null!, Progress.Silent), TestContext.Current.CancellationToken);
        }

        Task WriteAsync()
        {
            steps.Add("written");
            return Task.CompletedTask;
        }
    }

    /// <param name="failure">Comes in the second round, between its two rows.</param>
    private sealed class Group(string name, Exception? failure = null) : IBenchmarkGroup
    {
        public string Name => name;

        public IReadOnlyList<Row> Rows { get; } = [new($"{name}-a", "a", Unit.Seconds, null), new($"{name}-b", "b", Unit.Seconds, null)];

        public Task MeasureAsync(SharedCluster shared, Measurements measured, CancellationToken cancellationToken)
        {
            measured.Add(Rows[0], 1);
            measured.Add(Rows[1], 5);
            measured.Add(Rows[0], 3);
            if (failure is not null)
                return Task.FromException(failure);
            measured.Add(Rows[1], 7);
            return Task.CompletedTask;
        }
    }
}
