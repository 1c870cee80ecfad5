using Cpctl.Api.Contract.Resources;

namespace Cpctl.Api.Contract.Configuration;

/// <summary>Validates spec.archives: nodes must keep replaced data and files long enough for a user to notice the loss.</summary>
internal static class ArchiveRetentionRules
{
    private static readonly TimeSpan Longest = TimeSpan.FromDays(365 * 100);

    public static IEnumerable<ConfigProblem> Check(ControlPlaneSpec spec)
    {
        var (min, max) = (
            new DurationFieldRule("spec.archives.minAge", spec.Archives.MinAge),
            new DurationFieldRule("spec.archives.maxAge", spec.Archives.MaxAge)
        );
        foreach (var problem in min.MustBe(TimeSpan.FromHours(24), Longest, "the need for an archive may be noticed only after a weekend"))
            yield return problem;
        foreach (var problem in max.MustBe(TimeSpan.FromHours(24), Longest, "the need for an archive may be noticed only after a weekend"))
            yield return problem;
        if (min.Value is { } least && max.Value is { } most && most < least)
        {
            yield return new ConfigProblem(
                max.Path,
                $"{max.Text} is shorter than minAge {min.Text}",
                "entries younger than minAge always stay",
                $"Choose at least {min.Text}, or a shorter minAge."
            );
        }
        if (spec.Archives.MaxCount < spec.Archives.Keep)
        {
            yield return new ConfigProblem(
                "spec.archives.maxCount",
                $"{spec.Archives.MaxCount} is less than keep {spec.Archives.Keep}",
                "the newest entries of each kind always stay",
                $"Choose at least {spec.Archives.Keep}, or a smaller keep."
            );
        }
    }
}
