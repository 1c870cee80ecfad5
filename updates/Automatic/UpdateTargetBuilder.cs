using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using Cpctl.StaticPods.Rollouts;
using Cpctl.Updates.Releases;

namespace Cpctl.Updates.Automatic;

/// <summary>
/// Computes the sets of versions (targets) that an automatic update uses: the versions to install, the versions that ran before, and the
/// versions to fall back to after a failure. Pure.
/// </summary>
internal static class UpdateTargetBuilder
{
    /// <summary>
    /// The versions to install for a release. A component keeps its running version if the release has no later one, and etcd also keeps
    /// its version if the release's is not an allowed next version.
    /// </summary>
    /// <param name="controlPlane">Must carry the effective spec, with spec.updates.</param>
    public static UpdateTarget Of(Release release, ControlPlane controlPlane, DateTimeOffset now)
    {
        var running = Before(release, controlPlane, now);
        var target = new UpdateTarget
        {
            Name = release.Name,
            Kubernetes = release.Kubernetes,
            Etcd = release.Etcd,
            Images = ReleaseImage.Pins(release),
            CpctlImage = CpctlImage(release, controlPlane) ?? running.CpctlImage,
            SetAt = Rfc3339.WholeSecond(now),
        };
        return EffectiveSpec.IsSame(release.Etcd, running.Etcd) || ReleaseSelector.IsNext(release.Etcd, running.Etcd, controlPlane.Spec)
            ? target
            : WithEtcdOf(running, target);
    }

    /// <summary>Records the running versions for a later rollback, when the spec may no longer name them.</summary>
    /// <inheritdoc cref="Of"/>
    public static UpdateTarget Before(Release release, ControlPlane controlPlane, DateTimeOffset now)
    {
        var (spec, present) = (controlPlane.Spec, controlPlane.Status?.Updates?.Target ?? new());
        var (isKubernetes, isEtcd) = (
            EffectiveSpec.IsSame(present.Kubernetes, spec.Version),
            EffectiveSpec.IsSame(present.Etcd, spec.EtcdVersion)
        );
        return new()
        {
            Name = isKubernetes ? present.Name : spec.Version,
            Kubernetes = spec.Version,
            Etcd = spec.EtcdVersion,
            Images = [.. present.Images.Where(image => IsOfEtcd(image) ? isEtcd : isKubernetes)],
            CpctlImage = CpctlImage(release, controlPlane) is null ? present.CpctlImage : RunningCpctl(controlPlane),
            // In a rollback, leave outdated kubelets at their current version, because no verification would follow their upgrade.
            KubeletTag =
                AutoUpdateThrottle.UnderWay(controlPlane) is not null && controlPlane.Status!.Updates!.Previous is { } earlier
                    ? KubeletsOf(earlier)
                    : spec.KubeletTag(),
            SetAt = present.SetAt,
            CompletedAt = present.CompletedAt ?? Rfc3339.WholeSecond(now),
            FinishedAt = present.FinishedAt ?? Rfc3339.WholeSecond(now),
        };
    }

    /// <summary>The release's cpctl image, in the running image's repository; null unless its version is later.</summary>
    public static string? CpctlImage(Release release, ControlPlane controlPlane) =>
        RunningCpctl(controlPlane) is { } running && EffectiveSpec.IsLater(release.Cpctl, ImageTag.Of(running))
            ? $"{ImageTag.Repository(running)}:{release.Cpctl}{EffectiveSpec.DigestOf("cpctl", release.Images)}"
            : null;

    /// <summary>
    /// The versions for a partial rollback: the control plane keeps the new release, and kubelets return to their previous version.
    /// </summary>
    public static UpdateTarget WithoutKubelets(UpdateTarget failed, UpdateTarget before, DateTimeOffset now) =>
        failed with
        {
            KubeletTag = KubeletsOf(before),
            CompletedAt = failed.CompletedAt ?? Rfc3339.WholeSecond(now),
            FinishedAt = Rfc3339.WholeSecond(now),
        };

    public static UpdateTarget WithEtcdOf(UpdateTarget source, UpdateTarget target) =>
        target with
        {
            Etcd = source.Etcd,
            Images = [.. target.Images.Where(image => !IsOfEtcd(image)), .. source.Images.Where(IsOfEtcd)],
        };

    private static string KubeletsOf(UpdateTarget target) => target.KubeletTag ?? target.Kubernetes;

    private static string? RunningCpctl(ControlPlane controlPlane) => controlPlane.Spec.Images.Cpctl ?? controlPlane.Status?.CpctlImage;

    private static bool IsOfEtcd(string image) => image.StartsWith("etcd@", StringComparison.Ordinal);
}
