using Cpctl.Api.Contract.Resources;
using Cpctl.Machines.Pools;

namespace Cpctl.Updates.Automatic;

/// <summary>Chooses the release of an index that a cluster should install next. Pure.</summary>
internal static class ReleaseSelector
{
    /// <summary>
    /// Chooses the release to update to, preferably the newest installable one. If there is none, it returns one below the minimum age or,
    /// last, one that already failed here, only so that the status can say why the update is blocked. Patch releases come before the next
    /// minor version, which may need a user's action.
    /// </summary>
    /// <param name="controlPlane">Must carry the effective spec, whose versions are running or being rolled out.</param>
    /// <param name="failed">Releases that failed in this cluster.</param>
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
            .Where(release => IsUpgrade(release, controlPlane))
            .OrderBy(release => Failure(release, failed, now) is not null)
            .ThenByDescending(release => IsOldEnough(release, updates, now))
            .ThenBy(release => IsOtherMinor(release.Kubernetes, spec.Version))
            .ThenByDescending(release => ReleaseVersion.Parse(release.Kubernetes))
            .ThenByDescending(release => ReleaseVersion.Parse(release.Etcd))
            .ThenByDescending(release => ReleaseVersion.TryParse(release.Cpctl))
            .ThenByDescending(release => release.Published)
            .FirstOrDefault();
    }

    /// <summary>
    /// Whether a component may be updated to this version: a later patch, or the next minor if spec.updates.automatic is Minor.
    /// </summary>
    public static bool IsNext(string version, string runs, ControlPlaneSpec spec) =>
        (ReleaseVersion.TryParse(version), ReleaseVersion.TryParse(runs)) is ({ } next, { } present)
        && next > present
        && next.Major == present.Major
        && next.Minor - present.Minor <= (spec.Updates?.Automatic == AutomaticUpdates.Minor ? 1 : 0);

    public static bool IsOtherMinor(string one, string other) =>
        ReleaseVersion.TryParse(one)?.Minor != ReleaseVersion.TryParse(other)?.Minor;

    /// <summary>The recorded failure that still excludes the release; null if it may be tried.</summary>
    public static FailedRelease? Failure(Release release, IEnumerable<FailedRelease> failed, DateTimeOffset now) =>
        failed.LastOrDefault(one => one.Name == release.Name && (one.RetryAt is not { } again || again > now));

    public static bool IsOldEnough(Release release, UpdatesSpec updates, DateTimeOffset now) =>
        release.Published + GoDuration.Parse(updates.SoakDuration) <= now;

    /// <summary>
    /// The vulnerabilities that a later patch release, in any channel, would fix. Withdrawn releases are ignored: their fix may be faulty.
    /// </summary>
    public static IReadOnlyList<string> MissingSecurityFixes(ReleaseIndex index, ControlPlane controlPlane) =>
        [
            .. index
                .Releases.Where(release => release.Withdrawn is null && IsUpgrade(release, controlPlane))
                .Where(release => !IsOtherMinor(release.Kubernetes, controlPlane.Spec.Version))
                .SelectMany(release => release.SecurityFixes)
                .Distinct(StringComparer.Ordinal)
                .Order(StringComparer.Ordinal),
        ];

    /// <summary>
    /// Whether the release is an allowed upgrade of Kubernetes. A release with the running Kubernetes version also counts if it upgrades
    /// etcd, cpctl or outdated kubelets.
    /// </summary>
    private static bool IsUpgrade(Release release, ControlPlane controlPlane)
    {
        var spec = controlPlane.Spec;
        return EffectiveSpec.IsSame(release.Kubernetes, spec.Version)
            ? IsNext(release.Etcd, spec.EtcdVersion, spec)
                || UpdateTargetBuilder.CpctlImage(release, controlPlane) is not null
                || EffectiveSpec.IsLater(spec.Version, KubeletSourceSelector.Version(spec)?.ToString())
            : IsNext(release.Kubernetes, spec.Version, spec);
    }
}
