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
