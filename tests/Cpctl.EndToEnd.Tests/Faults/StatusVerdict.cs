namespace Cpctl.EndToEnd.Tests.Faults;

/// <summary>Measures for how long the status has said "healthy" while something failed. Each observation gives a new verdict.</summary>
/// <param name="Limit">The status is at fault once it has been wrong for this long.</param>
internal sealed record StatusVerdict(TimeSpan Limit)
{
    /// <summary>The longest gap between two observations for which the status is assumed to have been wrong in between, too.</summary>
    private static readonly TimeSpan LongestGap = TimeSpan.FromSeconds(30);

    /// <summary>For how long the status has been wrong at the last observation; null if it was right.</summary>
    public TimeSpan? WrongFor { get; private init; }

    public TimeSpan Longest { get; private init; }

    /// <summary>The failure that was observed at the end of the longest period in which the status was wrong.</summary>
    public string? LongestProblem { get; private init; }

    /// <summary>True only for the observation that reaches the limit, so that one incident gives one finding.</summary>
    public bool ReachesLimit { get; private init; }

    /// <summary>Whether the status is currently wrong, but has not been for as long as the limit.</summary>
    public bool IsOpen => WrongFor < Limit;

    private TimeSpan ObservedAt { get; init; }

    /// <param name="problem">What fails; null when everything works.</param>
    public StatusVerdict After(TimeSpan at, bool saysHealthy, string? problem)
    {
        if (problem is null || !saysHealthy)
            return this with { WrongFor = null, ReachesLimit = false };

        var gap = at - ObservedAt;
        var wrongFor = WrongFor is { } before && gap <= LongestGap ? before + gap : TimeSpan.Zero;
        return this with
        {
            ObservedAt = at,
            WrongFor = wrongFor,
            ReachesLimit = IsOpen && wrongFor >= Limit,
            Longest = wrongFor > Longest ? wrongFor : Longest,
            LongestProblem = wrongFor > Longest ? problem : LongestProblem,
        };
    }
}
