using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using Cpctl.StaticPods.Rollouts;
using Cpctl.StaticPods.Updates.Releases;

namespace Cpctl.StaticPods.Updates;

/// <summary>What nodes are to run: with a release, before it, and after it has failed. Pure.</summary>
internal static class ReleaseTargets
{
    /// <summary>What the release brings. Where it has nothing later, or an etcd that is a step too far, what runs stays.</summary>
    /// <param name="controlPlane">With the effective spec, and with updates in it.</param>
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
        return EffectiveSpec.IsSame(release.Etcd, running.Etcd) || ReleaseChoice.IsNext(release.Etcd, running.Etcd, controlPlane.Spec)
            ? target
            : WithEtcdOf(running, target);
    }

    /// <summary>What runs now: the spec may not name it when the cluster has to return to it.</summary>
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
            // Kubelets that have yet to follow must not do so on the way back, where nothing is verified.
            KubeletTag =
                UpdateGate.UnderWay(controlPlane) is not null && controlPlane.Status!.Updates!.Previous is { } earlier
                    ? KubeletsOf(earlier)
                    : spec.KubeletTag(),
            SetAt = present.SetAt,
            CompletedAt = present.CompletedAt ?? Rfc3339.WholeSecond(now),
            FinishedAt = present.FinishedAt ?? Rfc3339.WholeSecond(now),
        };
    }

    /// <summary>The image of the release's cpctl, from the repository of the one that runs; null unless it is a later version.</summary>
    public static string? CpctlImage(Release release, ControlPlane controlPlane) =>
        RunningCpctl(controlPlane) is { } running && EffectiveSpec.IsLater(release.Cpctl, ImageTag.Of(running))
            ? $"{ImageTag.Repository(running)}:{release.Cpctl}{EffectiveSpec.DigestOf("cpctl", release.Images)}"
            : null;

    /// <summary>The control plane keeps the release, and kubelets return to what they had.</summary>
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
