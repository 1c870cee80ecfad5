namespace Cpctl.Dev.Benchmarks.Results;

/// <summary>One row's figures in an earlier run and in the current one.</summary>
internal sealed record FigureChange(Figure Before, Figure Now)
{
    /// <summary>The relative difference between two benchmark runs that counts as noise.</summary>
    public const double Noise = 0.1;

    public bool IsWorse => Now.Ours > Before.Ours;

    /// <summary>Pairs the figures of an earlier benchmark run with the same figures of the current one.</summary>
    public static IReadOnlyList<FigureChange> Pairs(IReadOnlyList<Figure> before, IReadOnlyList<Figure> now) =>
        [
            .. from later in now
            join earlier in before on later.Row.Id equals earlier.Row.Id
            where earlier.Ours is not null && later.Ours is not null
            select new FigureChange(earlier, later),
        ];

    /// <summary>
    /// Whether the change is significant. A value within the range of the earlier rounds is not, however far from their median.
    /// </summary>
    public bool IsBeyondNoise() =>
        Now.Row.Unit == Unit.Failures
            ? Math.Abs(Now.Ours!.Value - Before.Ours!.Value) >= 1
            : Math.Abs(Now.Ours!.Value - Before.Ours!.Value) > Before.Ours * Noise
                && (Now.Ours > Before.Rounds.Max(round => round.Ours) || Now.Ours < Before.Rounds.Min(round => round.Ours));
}
