namespace Cpctl.DevCluster.Load;

/// <summary>A summary of the requests on one route in an interval.</summary>
/// <param name="Name">The route's name.</param>
/// <param name="Requests">Attempts that ended within the span.</param>
/// <param name="Failures">The attempts that were not acknowledged, in order.</param>
/// <param name="Repeated">How many had to be sent again, because the server was busy or shutting down.</param>
/// <param name="ReadGap">The longest time without an acknowledged read; null when nothing was read.</param>
/// <param name="WriteGap">The longest time without an acknowledged write; null when nothing was written.</param>
public sealed record RouteSummary(string Name, int Requests, IReadOnlyList<Attempt> Failures, int Repeated, Gap? ReadGap, Gap? WriteGap)
{
    /// <summary>The longest duration of one request, answered or not. Unlike a gap, it excludes the pause between requests.</summary>
    public TimeSpan LongestWait { get; private init; }

    public static RouteSummary Of(string name, IEnumerable<Attempt> attempts, TimeSpan from, TimeSpan to)
    {
        var within = attempts.Where(attempt => attempt.Ended > from && attempt.Ended <= to).ToArray();
        return new RouteSummary(
            name,
            within.Length,
            [.. within.Where(attempt => attempt.Failure is not null).OrderBy(attempt => attempt.Ended)],
            within.Count(attempt => attempt.Repeats > 0),
            GapOf(within, write: false, from, to),
            GapOf(within, write: true, from, to)
        )
        {
            LongestWait = within.Select(attempt => attempt.Ended - attempt.Started).DefaultIfEmpty().Max(),
        };
    }

    private static Gap? GapOf(Attempt[] within, bool write, TimeSpan from, TimeSpan to) =>
        Array.Exists(within, attempt => attempt.IsWrite == write)
            ? Gap.Longest(
                within.Where(attempt => attempt.IsWrite == write && attempt.Failure is null).Select(attempt => attempt.Ended),
                from,
                to
            )
            : null;
}
