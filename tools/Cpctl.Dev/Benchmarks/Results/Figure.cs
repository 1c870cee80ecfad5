using Cpctl.Dev.Benchmarks.Measuring;

namespace Cpctl.Dev.Benchmarks.Results;

/// <summary>What the rounds of one row gave.</summary>
/// <param name="Rounds">Empty when it was not measured.</param>
/// <param name="WhyNotMeasured">Null when it was.</param>
internal sealed record Figure(string Group, Row Row, IReadOnlyList<Sample> Rounds, string? WhyNotMeasured = null)
{
    /// <summary>The median; of failures the worst round, because a median would hide one bad round in three.</summary>
    public double? Ours =>
        Rounds.Count == 0 ? null
        : Row.Unit == Unit.Failures ? Rounds.Max(round => round.Ours)
        : Quantile.Median(Rounds.Select(round => round.Ours));

    public double? Rival =>
        Rounds.Select(round => round.Rival).OfType<double>().ToArray() is { Length: > 0 } rivals ? Quantile.Median(rivals) : null;

    public double? Result => Ours is { } ours ? Row.Goal?.Result(ours, Rival) : null;

    /// <summary>Null without a goal or a figure.</summary>
    public bool? IsMet => Result is { } result ? result <= Row.Goal!.Limit : null;
}

/// <summary>One round's figure, and its rival's in the same round.</summary>
internal sealed record Sample(double Ours, double? Rival = null);
