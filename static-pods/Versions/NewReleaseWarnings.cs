using Cpctl.Api.Contract.Resources;

namespace Cpctl.StaticPods.Versions;

/// <summary>
/// Warnings for a Kubernetes minor version that this cpctl does not know yet. cpctl refuses a release only for a known fault, so it runs an
/// unknown release with the settings of the newest known one.
/// </summary>
public static class NewReleaseWarnings
{
    public const string Remedy = "Upgrade cpctl first, or read the release notes yourself.";

    private static readonly string Known = $"v1.{SupportedReleases.NewestKubernetesMinor}";

    /// <summary>A warning about what can't be checked for a release; null if the release is known.</summary>
    public static string? Of(string version) =>
        ReleaseVersion.TryParse(version) is { } release && release.Minor > SupportedReleases.NewestKubernetesMinor
            ? $"this cpctl knows Kubernetes up to {Known}: it uses the settings of that release, "
                + $"and does not know which flags, feature gates and API versions v1.{release.Minor} removed"
            : null;

    /// <summary>A warning that the minor after this version is unknown; null if it is known.</summary>
    public static string? After(string version) =>
        ReleaseVersion.TryParse(version) is { } release && release.Minor >= SupportedReleases.NewestKubernetesMinor
            ? $"this cpctl knows Kubernetes up to {Known}; before you go on to v1.{release.Minor + 1}, upgrade cpctl"
            : null;
}
