using Cpctl.Dev.Benchmarks.Results;
using Cpctl.DevCluster;

namespace Cpctl.Dev.Benchmarks.Rollouts;

/// <summary>The rows reported for every change under load: its duration, and the longest wait and the failures of API requests.</summary>
internal sealed class ChangeRows(string id, string work, Goal? wait = null, Goal? failed = null)
{
    private readonly Row _time = new(id, work, Unit.Seconds, null);
    private readonly Row _wait = new($"{id}-wait", $"{work}: longest wait of a request", Unit.Milliseconds, wait);
    private readonly Row _failed = new($"{id}-failed", $"{work}: failed requests", Unit.Failures, failed);

    public IReadOnlyList<Row> All => [_time, _wait, _failed];

    /// <param name="progress">Logs why each request failed; the results page shows only the count.</param>
    /// <exception cref="InvalidOperationException">Writes were lost or members differ, which invalidates the measurement.</exception>
    public void Add(Measurements measured, RolloutMeasurement change, Progress progress)
    {
        if (change.During.Findings.Count > 0)
            throw new InvalidOperationException($"{change.What}: {string.Join("; ", change.During.Findings)}");
        foreach (var fault in change.During.Faults())
            progress.Say($"failed: {fault}");
        measured.Add(_time, change.Took.TotalSeconds);
        measured.Add(_wait, change.During.Api.Max(route => route.LongestWait).TotalMilliseconds);
        measured.Add(_failed, change.During.Api.Sum(route => route.Failures.Count));
    }
}
