using Cpctl.Api.Contract.Resources;
using Cpctl.StaticPods.NodePools;

namespace Cpctl.StaticPods.Updates;

/// <summary>Which release of an index concerns a cluster. Pure.</summary>
internal static class ReleaseChoice
{
    /// <summary>
    /// The newest release that can be taken now; if there is none, the newest that is too young; if there is none either, one that failed
    /// here. Patch releases come before the next minor version, which may wait for a person.
    /// </summary>
    /// <param name="index">Of releases.</param>
    /// <param name="controlPlane">With the effective spec: its versions run, or are on their way.</param>
    /// <param name="failed">Releases that failed in this cluster.</param>
    /// <param name="now">The clock.</param>
    /// <returns>Null when the cluster runs the newest.</returns>
    public static Release? Of(ReleaseIndex index, ControlPlane controlPlane, IReadOnlyList<FailedRelease> failed, DateTimeOffset now)
    {
        var spec = controlPlane.Spec;
        if (spec.Updates is not { } updates)
            return null;
        return index
            .Releases.Where(release => release.Withdrawn is null)
            .Where(release => release.Channels.Contains(updates.Channel, StringComparer.Ordinal))
            .Where(release =>
                release.From.Count == 0 || release.From.Append(release.Kubernetes).Contains(spec.Version, StringComparer.Ordinal)
            )
            .Where(release => BringsNews(release, controlPlane))
            .OrderBy(release => Failure(release, failed, now) is not null)
            .ThenByDescending(release => IsOldEnough(release, updates, now))
            .ThenBy(release => IsOtherMinor(release.Kubernetes, spec.Version))
            .ThenByDescending(release => ReleaseVersion.Parse(release.Kubernetes))
            .ThenByDescending(release => ReleaseVersion.Parse(release.Etcd))
            .ThenByDescending(release => ReleaseVersion.TryParse(release.Cpctl))
            .ThenByDescending(release => release.Published)
            .FirstOrDefault();
    }

    /// <summary>Whether updates may take a component there: to a later patch, or with automatic: Minor to the next minor version.</summary>
    public static bool IsNext(string version, string runs, ControlPlaneSpec spec) =>
        (ReleaseVersion.TryParse(version), ReleaseVersion.TryParse(runs)) is ({ } next, { } present)
        && next > present
        && next.Major == present.Major
        && next.Minor - present.Minor <= (spec.Updates?.Automatic == AutomaticUpdates.Minor ? 1 : 0);

    public static bool IsOtherMinor(string one, string other) =>
        ReleaseVersion.TryParse(one)?.Minor != ReleaseVersion.TryParse(other)?.Minor;

    /// <summary>Why it is not tried; null when it may be.</summary>
    public static FailedRelease? Failure(Release release, IEnumerable<FailedRelease> failed, DateTimeOffset now) =>
        failed.LastOrDefault(one => one.Name == release.Name && (one.RetryAt is not { } again || again > now));

    public static bool IsOldEnough(Release release, UpdatesSpec updates, DateTimeOffset now) =>
        release.Published + GoDuration.Parse(updates.SoakDuration) <= now;

    /// <summary>What later patch releases have corrected, whatever their channel; withdrawn ones may have corrected it badly.</summary>
    public static IReadOnlyList<string> MissingSecurityFixes(ReleaseIndex index, ControlPlane controlPlane) =>
        [
            .. index
                .Releases.Where(release => release.Withdrawn is null && BringsNews(release, controlPlane))
                .Where(release => !IsOtherMinor(release.Kubernetes, controlPlane.Spec.Version))
                .SelectMany(release => release.SecurityFixes)
                .Distinct(StringComparer.Ordinal)
                .Order(StringComparer.Ordinal),
        ];

    /// <summary>
    /// The next Kubernetes; or the same one with the next etcd, with a later cpctl, or with kubelets that have not followed.
    /// </summary>
    private static bool BringsNews(Release release, ControlPlane controlPlane)
    {
        var spec = controlPlane.Spec;
        return EffectiveSpec.IsSame(release.Kubernetes, spec.Version)
            ? IsNext(release.Etcd, spec.EtcdVersion, spec)
                || ReleaseTargets.CpctlImage(release, controlPlane) is not null
                || EffectiveSpec.IsLater(spec.Version, KubeletSources.Version(spec)?.ToString())
            : IsNext(release.Kubernetes, spec.Version, spec);
    }
}
