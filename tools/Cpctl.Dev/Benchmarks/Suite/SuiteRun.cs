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
            await MeasureAsync(group, shared, cancellationToken);
            await write(Results);
        }
    }

    /// <summary>
    /// Measures each round with another build and with this one. The order alternates, so that a machine that slows down affects both.
    /// A build gets no further turn in a group that has failed with it.
    /// </summary>
    /// <param name="takeTurn">Calls <see cref="MeasureAsync"/> of a run. The group must measure one round.</param>
    public async Task RunInTurnsAsync(SuiteRun other, Func<SuiteRun, IBenchmarkGroup, Task> takeTurn, Func<Task> write)
    {
        foreach (var group in chosen)
        {
            for (var round = 0; round < conditions.Rounds; round++)
            {
                SuiteRun[] order = round % 2 == 0 ? [other, this] : [this, other];
                foreach (var run in order.Where(one => one._ended.GetValueOrDefault(group).Failure is null))
                    await takeTurn(run, group);
            }
            await write();
        }
    }

    /// <summary>Measures a group, and adds the samples to those that it has already.</summary>
    public async Task MeasureAsync(IBenchmarkGroup group, SharedCluster shared, CancellationToken cancellationToken)
    {
        _ended.TryAdd(group, (new Measurements(), null, 0));
        var (measured, failure, seconds) = _ended[group];
        var watch = Stopwatch.StartNew();
        try
        {
            await progress.StepAsync($"group {group.Name} with {conditions.Cpctl}", () =>
                group.MeasureAsync(shared, measured, cancellationToken)
            );
        }
        catch (Exception e) when (!cancellationToken.IsCancellationRequested)
        {
            progress.Say($"group {group.Name} failed: {e}");
            failure = Shortened(e.Message);
            shared.Forget();
        }
        _ended[group] = (measured, failure, seconds + watch.Elapsed.TotalSeconds);
    }

    /// <summary>Cuts the middle out of a long message. Its start names the failed command, and its end gives the cause.</summary>
    private static string Shortened(string message) =>
        message.Length <= LongestReason ? message : $"{message[..(LongestReason / 3)]} … {message[^(LongestReason * 2 / 3)..]}";

    private Figure FigureOf(IBenchmarkGroup group, Row row) =>
        _ended.TryGetValue(group, out var ended)
            ? ended.Measured.FigureOf(group.Name, row, conditions.Rounds, row.Needs ?? ended.Failure ?? "the group gave no figure")
            : new Figure(group.Name, row, [], chosen.Contains(group) ? "the run has not come this far" : $"`--only` left out {group.Name}");
}
