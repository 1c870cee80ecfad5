using Cpctl.Api.Contract.Resources;

namespace Cpctl.Api.Contract.Configuration;

/// <summary>A duration field of the spec, with a check of its range.</summary>
internal sealed record DurationFieldRule(string Path, string Text)
{
    /// <summary>
    /// The parsed duration; null if the text is malformed (which schema validation also reports) or the duration is too long to represent.
    /// </summary>
    public TimeSpan? Value => GoDuration.TryParse(Text, out var value) ? value : null;

    public IEnumerable<ConfigProblem> MustBe(TimeSpan atLeast, TimeSpan atMost, string why)
    {
        if (Value is not { } value)
        {
            if (Text.Length > 0)
            {
                yield return new ConfigProblem(
                    Path,
                    $"\"{Text}\" is not a usable duration",
                    "it is not a duration, or is too long",
                    "Write a duration such as 500ms, 30s or 1h30m."
                );
            }
        }
        else if (value < atLeast || value > atMost)
        {
            yield return new ConfigProblem(
                Path,
                $"{Text} is out of range",
                why,
                $"Choose a duration from {GoDuration.Format(atLeast)} to {GoDuration.Format(atMost)}."
            );
        }
    }
}
