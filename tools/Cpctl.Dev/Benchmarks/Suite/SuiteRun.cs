using System.Diagnostics;
using Cpctl.Dev.Benchmarks.Results;
using Cpctl.DevCluster;

namespace Cpctl.Dev.Benchmarks.Suite;

/// <summary>Runs the groups in turn and writes the results after each, so that an interrupted run keeps what it has measured.</summary>
/// <param name="groups">All groups, including those not chosen; the page lists every row.</param>
internal sealed class SuiteRun(
    RunConditions conditions,
    IReadOnlyList<IBenchmarkGroup> groups,
    IReadOnlyList<IBenchmarkGroup> chosen,
    Progress progress
)
{
    private const int LongestReason = 240;

    private readonly Dictionary<IBenchmarkGroup, (Measurements Measured, string? Failure, double Seconds)> _ended = [];

    public bool HasFailed => _ended.Values.Any(group => group.Failure is not null);

    public SuiteResults Results =>
        new(
            conditions,
            [.. groups.SelectMany(group => group.Rows.Select(row => FigureOf(group, row)))],
            [.. _ended.Values.SelectMany(group => group.Measured.Timelines())],
            _ended.ToDictionary(group => group.Key.Name, group => Math.Round(group.Value.Seconds))
        );

    public async Task RunAsync(SharedCluster shared, Func<SuiteResults, Task> write, CancellationToken cancellationToken)
    {
        foreach (var group in chosen)
        {
            var (measured, watch) = (new Measurements(), Stopwatch.StartNew());
            string? failure = null;
            try
            {
                await progress.StepAsync($"group {group.Name}", () => group.MeasureAsync(shared, measured, cancellationToken));
            }
            catch (Exception e) when (!cancellationToken.IsCancellationRequested)
            {
                progress.Say($"group {group.Name} failed: {e}");
                failure = Shortened(e.Message);
                shared.Forget();
            }
            _ended[group] = (measured, failure, watch.Elapsed.TotalSeconds);
            await write(Results);
        }
    }

    /// <summary>Cuts the middle out of a long message. Its start names the failed command, and its end gives the cause.</summary>
    private static string Shortened(string message) =>
        message.Length <= LongestReason ? message : $"{message[..(LongestReason / 3)]} … {message[^(LongestReason * 2 / 3)..]}";

    private Figure FigureOf(IBenchmarkGroup group, Row row) =>
        _ended.TryGetValue(group, out var ended)
            ? ended.Measured.FigureOf(group.Name, row, conditions.Rounds, row.Needs ?? ended.Failure ?? "the group gave no figure")
            : new Figure(group.Name, row, [], chosen.Contains(group) ? "the run has not come this far" : $"`--only` left out {group.Name}");
}
