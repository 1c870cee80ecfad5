using Cpctl.Api.Contract.Resources;

namespace Cpctl.StaticPods.Updates;

/// <summary>Which release of an index concerns a cluster. Pure.</summary>
internal static class ReleaseChoice
{
    /// <summary>A registry that was away, or a mirror without the new images, says nothing about the release.</summary>
    private static readonly TimeSpan TryImagesAgain = TimeSpan.FromDays(1);

    /// <summary>
    /// The newest patch release that can be taken now; if there is none, the newest that is too young; if there is none either, one that
    /// failed here.
    /// </summary>
    /// <param name="index">Of releases.</param>
    /// <param name="spec">The effective one: its versions run, or are on their way.</param>
    /// <param name="failed">Releases that failed in this cluster.</param>
    /// <param name="now">The clock.</param>
    /// <returns>Null when the cluster runs the newest.</returns>
    public static Release? Of(ReleaseIndex index, ControlPlaneSpec spec, IReadOnlyList<FailedRelease> failed, DateTimeOffset now)
    {
        if (spec.Updates is not { } updates)
            return null;
        return index
            .Releases.Where(release => release.Withdrawn is null)
            .Where(release => release.Channels.Contains(updates.Channel, StringComparer.Ordinal))
            .Where(release => release.From.Count == 0 || release.From.Contains(spec.Version, StringComparer.Ordinal))
            .Where(release => IsLater(release, spec))
            .OrderBy(release => Failure(release, failed, now) is not null)
            .ThenByDescending(release => IsOldEnough(release, updates, now))
            .ThenByDescending(release => ReleaseVersion.Parse(release.Kubernetes))
            .ThenByDescending(release => ReleaseVersion.Parse(release.Etcd))
            .ThenByDescending(release => release.Published)
            .FirstOrDefault();
    }

    /// <summary>Why it is not tried; null when it may be.</summary>
    public static FailedRelease? Failure(Release release, IEnumerable<FailedRelease> failed, DateTimeOffset now) =>
        failed.LastOrDefault(one => one.Name == release.Name && (TriedAgain(one) is not { } again || again > now));

    /// <summary>From when on it is tried once more; null for never.</summary>
    public static DateTimeOffset? TriedAgain(FailedRelease failed) => failed.MissingImage is not null ? failed.At + TryImagesAgain : null;

    public static bool IsOldEnough(Release release, UpdatesSpec updates, DateTimeOffset now) =>
        release.Published + GoDuration.Parse(updates.SoakDuration) <= now;

    /// <summary>What later patch releases have corrected, whatever their channel; withdrawn ones may have corrected it badly.</summary>
    public static IReadOnlyList<string> MissingSecurityFixes(ReleaseIndex index, ControlPlaneSpec spec) =>
        [
            .. index
                .Releases.Where(release => release.Withdrawn is null && IsLater(release, spec))
                .SelectMany(release => release.SecurityFixes)
                .Distinct(StringComparer.Ordinal)
                .Order(StringComparer.Ordinal),
        ];

    /// <summary>
    /// A later patch of the Kubernetes that runs, or the same Kubernetes with a later patch of its etcd. An etcd of another minor version
    /// stays as it is.
    /// </summary>
    private static bool IsLater(Release release, ControlPlaneSpec spec) =>
        EffectiveSpec.IsLater(release.Kubernetes, spec.Version)
        || (
            ReleaseVersion.Parse(release.Kubernetes) == ReleaseVersion.TryParse(spec.Version)
            && EffectiveSpec.IsLater(release.Etcd, spec.EtcdVersion)
        );
}
