using Cpctl.Api.Contract.Configuration;

namespace Cpctl.Api.Contract.Resources;

/// <summary>
/// The spec by which nodes run: the user's, whose versions are raised to the release that the operator has chosen. The operator never
/// writes the spec, which may be kept in Git. Every part of cpctl that acts on versions reads them through this.
/// </summary>
public static class EffectiveSpec
{
    /// <summary>The same object when nothing is raised.</summary>
    public static ControlPlane Of(ControlPlane controlPlane) =>
        Of(controlPlane.Spec, controlPlane.Status?.Updates?.Target) is var spec && ReferenceEquals(spec, controlPlane.Spec)
            ? controlPlane
            : controlPlane with
            {
                Spec = spec,
            };

    /// <summary>Without an update that has yet to reach every control-plane node: for workers, new nodes and restores.</summary>
    public static ControlPlane Proven(ControlPlane controlPlane) =>
        Of(
            controlPlane.Status is { Updates: { Target.CompletedAt: null } updates } status
                ? controlPlane with
                {
                    Status = status with { Updates = updates with { Target = updates.Previous, Previous = null } },
                }
                : controlPlane
        );

    /// <summary>Later versions count, and the digests that belong to them.</summary>
    /// <param name="spec">The user's.</param>
    /// <param name="target">What was chosen; null for nothing.</param>
    public static ControlPlaneSpec Of(ControlPlaneSpec spec, UpdateTarget? target)
    {
        if (spec.Updates is null || target is null)
            return spec;
        var raised = WithVersions(spec, target);
        var (isKubernetes, isEtcd) = (IsSame(raised.Version, target.Kubernetes), IsSame(raised.EtcdVersion, target.Etcd));
        // Whoever writes the version into the spec asks for its kubelet, too.
        var kept = isKubernetes && raised.Version != spec.Version ? target.KubeletTag : null;
        return raised.WithKubeletTag(spec.KubeletTag() ?? kept ?? Tag("kubelet", isKubernetes, raised.Version)) with
        {
            Images = raised.Images with
            {
                Etcd = raised.Images.Etcd ?? Pinned("etcd", isEtcd, raised.EtcdVersion),
                ApiServer = raised.Images.ApiServer ?? Pinned("kube-apiserver", isKubernetes, raised.Version),
                ControllerManager = raised.Images.ControllerManager ?? Pinned("kube-controller-manager", isKubernetes, raised.Version),
                Scheduler = raised.Images.Scheduler ?? Pinned("kube-scheduler", isKubernetes, raised.Version),
                KubeProxy = raised.Images.KubeProxy ?? Pinned("kube-proxy", isKubernetes, raised.Version),
                CoreDNS = raised.Images.CoreDNS ?? PinnedCoreDns(),
            },
        };

        string? Tag(string component, bool isTarget, string version) =>
            isTarget && DigestOf(component, target.Images) is { } digest ? version + digest : null;

        string? PinnedCoreDns() =>
            isKubernetes && DigestOf(CoreDnsReleases.Component, target.Images) is { } digest
                ? CoreDnsReleases.Image(spec.ImageRepository, raised.Version) + digest
                : null;

        string? Pinned(string component, bool isTarget, string version) =>
            Tag(component, isTarget, version) is { } tag ? $"{spec.ImageRepository}/{component}:{tag}" : null;
    }

    /// <summary>The versions alone: what can be written into a spec that people go on with.</summary>
    public static ControlPlaneSpec WithVersions(ControlPlaneSpec spec, UpdateTarget? target)
    {
        if (spec.Updates is null || target is null)
            return spec;
        var kubernetes = IsLater(target.Kubernetes, spec.Version) ? spec with { Version = target.Kubernetes } : spec;
        // An etcd that follows Kubernetes does not follow an update: the release says which one it was tested with.
        var etcd = IsLater(target.Etcd, spec.EtcdVersion) ? target.Etcd : spec.EtcdVersion;
        var cpctl =
            target.CpctlImage is { } image && (spec.Images.Cpctl is not { } own || IsLaterImage(image, own)) ? image : spec.Images.Cpctl;
        return kubernetes with
        {
            Etcd = etcd == kubernetes.EtcdVersion ? spec.Etcd : spec.Etcd.WithVersionOfUpdate(etcd),
            Images = spec.Images with { Cpctl = cpctl },
        };
    }

    /// <summary>False also when either text is no version.</summary>
    public static bool IsLater(string? version, string? than) =>
        (ReleaseVersion.TryParse(version), ReleaseVersion.TryParse(than)) is ({ } one, { } other) && one > other;

    /// <summary>Whether both name the same release, whatever follows their numbers.</summary>
    public static bool IsSame(string? one, string? other) =>
        ReleaseVersion.TryParse(one) is { } version && version == ReleaseVersion.TryParse(other);

    /// <summary>@sha256:… of a component among <see cref="Release.Images"/>; null when it is not pinned.</summary>
    public static string? DigestOf(string component, IEnumerable<string> images) =>
        images.FirstOrDefault(image => image.StartsWith(component + "@", StringComparison.Ordinal))?[component.Length..];

    private static bool IsLaterImage(string image, string than) => IsLater(ImageTag.Of(image), ImageTag.Of(than));
}
