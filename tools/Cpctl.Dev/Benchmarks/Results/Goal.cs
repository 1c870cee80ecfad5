namespace Cpctl.Dev.Benchmarks.Results;

/// <summary>The upper limit for a figure, absolute or relative to its rival.</summary>
internal sealed record Goal(GoalKind Kind, double Limit)
{
    public static Goal AtMost(double limit) => new(GoalKind.AtMost, limit);

    public static Goal TimesRival(double factor) => new(GoalKind.TimesRival, factor);

    public static Goal BeyondRival(double difference) => new(GoalKind.BeyondRival, difference);

    /// <returns>What is compared with the limit; null when that needs a rival and there is none.</returns>
    public double? Result(double ours, double? rival) =>
        Kind switch
        {
            GoalKind.TimesRival => rival > 0 ? ours / rival : null,
            GoalKind.BeyondRival => ours - rival,
            _ => ours,
        };
}

internal enum GoalKind
{
    AtMost,
    TimesRival,
    BeyondRival,
}
