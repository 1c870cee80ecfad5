using System.Globalization;
using Cpctl.Dev.Benchmarks.Measuring;
using Cpctl.DevCluster.Load;

namespace Cpctl.Dev.Benchmarks.Backups;

/// <summary>How long a client waited for its writes to be acknowledged.</summary>
internal sealed record WriteLatency(int Writes, int Failed, double MedianMilliseconds, double P99Milliseconds, double LongestMilliseconds)
{
    public const string Head = "writes   failed       p50       p99   longest";

    /// <param name="spans">Only writes that overlap one of these intervals count.</param>
    /// <returns>Null when no write overlaps them.</returns>
    public static WriteLatency? Of(IEnumerable<Attempt> attempts, IReadOnlyList<(TimeSpan From, TimeSpan To)> spans)
    {
        var within = attempts.Where(attempt => spans.Any(span => attempt.Ended > span.From && attempt.Started < span.To)).ToArray();
        if (within.Length == 0)
            return null;
        var waits = within.Select(attempt => (attempt.Ended - attempt.Started).TotalMilliseconds).ToArray();
        return new WriteLatency(
            within.Length,
            within.Count(attempt => attempt.Failure is not null),
            Quantile.Median(waits),
            Quantile.Of(waits, 0.99),
            waits.Max()
        );
    }

    /// <summary>
    /// Adds the writes that were due while an earlier one waited, as HdrHistogram corrects for coordinated omission. The client sends one
    /// write at a time, so a stall of a second would otherwise count once, and not for the hundred writes that it delays.
    /// </summary>
    public static IEnumerable<Attempt> WithOmitted(IEnumerable<Attempt> attempts, TimeSpan interval) =>
        from attempt in attempts
        from turn in Enumerable.Range(0, Math.Max(1, (int)((attempt.Ended - attempt.Started) / interval)))
        select attempt with
        {
            Started = attempt.Started + (turn * interval),
        };

    public override string ToString() =>
        string.Create(
            CultureInfo.InvariantCulture,
            $"{Writes, 6} {Failed, 8} {MedianMilliseconds, 6:0.0} ms {P99Milliseconds, 6:0.0} ms {LongestMilliseconds, 6:0.0} ms"
        );
}
