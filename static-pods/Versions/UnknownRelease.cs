using Cpctl.Api.Contract.Resources;

namespace Cpctl.StaticPods.Versions;

/// <summary>
/// A Kubernetes minor that came out after this cpctl. It runs with the settings of the newest known one: only a known fault is a reason to
/// refuse a release.
/// </summary>
internal static class UnknownRelease
{
    public const string Remedy = "Upgrade cpctl first, or read the release notes yourself.";

    private static readonly string Known = $"v1.{SupportedReleases.NewestKubernetesMinor}";

    /// <summary>What is not checked for a release; null for one that is known.</summary>
    public static string? Of(string version) =>
        ReleaseVersion.TryParse(version) is { } release && release.Minor > SupportedReleases.NewestKubernetesMinor
            ? $"this cpctl knows Kubernetes up to {Known}: it uses the settings of that release, "
                + $"and does not know which flags, feature gates and API versions v1.{release.Minor} removed"
            : null;

    /// <summary>What to know before the next minor of a cluster; null when that one is known.</summary>
    public static string? After(string version) =>
        ReleaseVersion.TryParse(version) is { } release && release.Minor >= SupportedReleases.NewestKubernetesMinor
            ? $"this cpctl knows Kubernetes up to {Known}; before you go on to v1.{release.Minor + 1}, upgrade cpctl"
            : null;
}
