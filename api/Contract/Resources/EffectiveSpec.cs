namespace Cpctl.Api.Contract.Resources;

/// <summary>
/// Computes the spec that nodes run: the user's spec, with its versions raised by the current automatic update. The operator never edits
/// the user's spec, which may be kept in Git, so all code that acts on versions must read them through this class.
/// </summary>
public static class EffectiveSpec
{
    /// <summary>Applies the versions of an automatic update or upgrade trial; returns the same instance if there is neither.</summary>
    public static ControlPlane Of(ControlPlane controlPlane) =>
        UpgradeTrialVersions.Apply(controlPlane, Of(controlPlane.Spec, controlPlane.Status?.Updates?.Target)) is var spec
        && ReferenceEquals(spec, controlPlane.Spec)
            ? controlPlane
            : controlPlane with
            {
                Spec = spec,
            };

    /// <summary>
    /// Returns the ControlPlane with the versions of the last automatic update that reached every control-plane node, ignoring an update
    /// that is still rolling out to them. Workers, new nodes and restores use these versions.
    /// </summary>
    public static ControlPlane Proven(ControlPlane controlPlane) =>
        Of(
            controlPlane.Status is { Updates: { Target.CompletedAt: null } updates } status
                ? controlPlane with
                {
                    Status = status with { Updates = updates with { Target = updates.Previous, Previous = null } },
                }
                : controlPlane
        );

    /// <summary>Raises the spec's versions to those of the automatic update's target release, and pins that release's images.</summary>
    /// <param name="spec">The user's spec.</param>
    /// <param name="target">The release that the operator has chosen; null for none.</param>
    public static ControlPlaneSpec Of(ControlPlaneSpec spec, UpdateTarget? target)
    {
        if (spec.Updates is null || target is null)
            return spec;
        var raised = WithVersions(spec, target);
        var (isKubernetes, isEtcd) = (IsSame(raised.Version, target.Kubernetes), IsSame(raised.EtcdVersion, target.Etcd));
        // Kubelets stay at their old version if the update's kubelet failed, unless the user has put the new version into the spec.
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

    /// <summary>Raises only the versions and pins no digests, so that the result can be written back as a user's spec.</summary>
    public static ControlPlaneSpec WithVersions(ControlPlaneSpec spec, UpdateTarget? target)
    {
        if (spec.Updates is null || target is null)
            return spec;
        var kubernetes = IsLater(target.Kubernetes, spec.Version) ? spec with { Version = target.Kubernetes } : spec;
        // Use the etcd version that the update's release was tested with, not the new Kubernetes version's default etcd.
        var etcd = IsLater(target.Etcd, spec.EtcdVersion) ? target.Etcd : spec.EtcdVersion;
        var cpctl =
            target.CpctlImage is { } image && (spec.Images.Cpctl is not { } own || IsLaterImage(image, own)) ? image : spec.Images.Cpctl;
        return kubernetes with
        {
            Etcd = etcd == kubernetes.EtcdVersion ? spec.Etcd : spec.Etcd.WithVersionOfUpdate(etcd),
            Images = spec.Images with { Cpctl = cpctl },
        };
    }

    /// <summary>Whether the first version is later than the second; false if either text is not a version.</summary>
    public static bool IsLater(string? version, string? than) =>
        (ReleaseVersion.TryParse(version), ReleaseVersion.TryParse(than)) is ({ } one, { } other) && one > other;

    /// <summary>Whether two versions name the same release, ignoring suffixes.</summary>
    public static bool IsSame(string? one, string? other) =>
        ReleaseVersion.TryParse(one) is { } version && version == ReleaseVersion.TryParse(other);

    /// <summary>Finds a component's digest (@sha256:…) in a release's list of pinned images; null if the component is not listed.</summary>
    public static string? DigestOf(string component, IEnumerable<string> images) =>
        images.FirstOrDefault(image => image.StartsWith(component + "@", StringComparison.Ordinal))?[component.Length..];

    private static bool IsLaterImage(string image, string than) => IsLater(ImageTag.Of(image), ImageTag.Of(than));
}
