namespace Cpctl.Dev.Benchmarks.Results;

/// <summary>A row of the benchmark's results table: one measured quantity and its goal. Less is always better.</summary>
/// <param name="Id">Identifies the row across runs. It includes every parameter that makes figures incomparable, such as a size.</param>
/// <param name="Work">The label on the results page.</param>
/// <param name="Goal">Null for a row that only explains another.</param>
/// <param name="Rival">The name of the baseline that is measured in the same round; null for none.</param>
/// <param name="Needs">Why a run with these options leaves the row out; null if it does not.</param>
internal sealed record Row(string Id, string Work, Unit Unit, Goal? Goal, string? Rival = null, string? Needs = null)
{
    public string Text(double value) =>
        Unit switch
        {
            Unit.Seconds => value < 10 ? $"{value:0.00} s" : $"{value:0.0} s",
            Unit.Milliseconds => value < 100 ? $"{value:0.0} ms" : $"{value:0} ms",
            Unit.Mebibytes => $"{value:0.0} MiB",
            Unit.PercentOfCore => $"{value:0.00} %",
            _ => $"{value:0}",
        };
}

internal enum Unit
{
    Seconds,
    Milliseconds,
    Mebibytes,
    PercentOfCore,
    Failures,
}
