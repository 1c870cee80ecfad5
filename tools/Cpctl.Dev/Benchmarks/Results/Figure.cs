using Cpctl.Dev.Benchmarks.Measuring;

namespace Cpctl.Dev.Benchmarks.Results;

/// <summary>One benchmark measurement (a row of the results table) with its values from all rounds.</summary>
/// <param name="Rounds">One sample per round; empty if the row was not measured.</param>
/// <param name="WhyNotMeasured">The reason why the row was not measured; null if it was.</param>
internal sealed record Figure(string Group, Row Row, IReadOnlyList<Sample> Rounds, string? WhyNotMeasured = null)
{
    /// <summary>cpctl's median. For failure counts it is the worst round, because a median would hide one bad round in three.</summary>
    public double? Ours =>
        Rounds.Count == 0 ? null
        : Row.Unit == Unit.Failures ? Rounds.Max(round => round.Ours)
        : Quantile.Median(Rounds.Select(round => round.Ours));

    public double? Rival =>
        Rounds.Select(round => round.Rival).OfType<double>().ToArray() is { Length: > 0 } rivals ? Quantile.Median(rivals) : null;

    public double? Result => Ours is { } ours ? Row.Goal?.Result(ours, Rival) : null;

    /// <summary>Whether the goal is met; null without a goal or a measurement.</summary>
    public bool? IsMet => Result is { } result ? result <= Row.Goal!.Limit : null;
}

/// <summary>cpctl's value in one round, and the rival's value in the same round.</summary>
internal sealed record Sample(double Ours, double? Rival = null);
