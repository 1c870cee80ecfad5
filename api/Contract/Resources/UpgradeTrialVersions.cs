namespace Cpctl.Api.Contract.Resources;

/// <summary>The versions in a spec during a trial (a reversible upgrade); see <see cref="ControlPlaneSpec.TrialVersion"/>.</summary>
public static class UpgradeTrialVersions
{
    extension(ControlPlaneSpec spec)
    {
        /// <summary>The Kubernetes version of the API server, controller manager and scheduler binaries.</summary>
        public string BinaryVersion => spec.TrialVersion() ?? spec.Version;

        /// <summary>The minor version that the control-plane binaries emulate in an upgrade trial, such as 1.33; otherwise null.</summary>
        public string? EmulatedVersion => spec.TrialVersion() is null ? null : MinorOf(spec.Version);
    }

    /// <summary>Whether the first version has a later minor version than the second; false if either text is not a version.</summary>
    public static bool IsNewerMinor(string? version, string? than) => ReleaseVersion.IfNewerMinor(version, than) is not null;

    /// <summary>Keeps the spec at the old release while an upgrade trial is undecided, or was undone but is still requested.</summary>
    /// <param name="wanted">The spec with the versions of its automatic update.</param>
    internal static ControlPlaneSpec Apply(ControlPlane controlPlane, ControlPlaneSpec wanted)
    {
        if (
            controlPlane.Status?.Upgrade?.Trial is not { } trial
            || !IsNewerMinor(wanted.Version, trial.From)
            || !(trial.IsOpen || (trial.Rejected && wanted.Version == trial.Version))
        )
        {
            return wanted;
        }

        // If an automatic update started the trial, use the previous update's spec, which keeps the old release's pinned images.
        var previous = EffectiveSpec.Of(controlPlane.Spec, controlPlane.Status.Updates?.Previous);
        var kept = previous.Version == trial.From ? previous : Before(wanted, trial.From, trial.Etcd);
        if (!trial.IsOpen)
            return kept;
        return kept.WithTrialVersion(wanted.Version) with
        {
            Images = kept.Images with
            {
                ApiServer = wanted.Images.ApiServer,
                ControllerManager = wanted.Images.ControllerManager,
                Scheduler = wanted.Images.Scheduler,
                Cpctl = wanted.Images.Cpctl,
            },
        };
    }

    /// <summary>Returns the spec with its versions, and the tags of its image overrides, set back to those before an upgrade.</summary>
    public static ControlPlaneSpec Before(ControlPlaneSpec spec, string release, string? oldEtcd)
    {
        var etcd = IsNewerMinor(spec.EtcdVersion, oldEtcd) ? oldEtcd! : spec.EtcdVersion;
        return spec.WithKubeletTag(null) with
        {
            Version = release,
            Etcd = spec.Etcd.WithVersionOfUpdate(etcd),
            Kubelet =
                spec.Kubelet is { Source: { Image: { } named } source } kubelet && IsNewerMinor(ImageTag.Of(named), release)
                    ? kubelet with
                    {
                        Source = source with { Image = Tagged(named, release) },
                    }
                    : spec.Kubelet,
            Images = spec.Images with
            {
                ApiServer = Tagged(spec.Images.ApiServer, release),
                ControllerManager = Tagged(spec.Images.ControllerManager, release),
                Scheduler = Tagged(spec.Images.Scheduler, release),
                KubeProxy = Tagged(spec.Images.KubeProxy, release),
                Etcd = Tagged(spec.Images.Etcd, etcd),
            },
        };

        static string? Tagged(string? image, string version) =>
            image is not null && EffectiveSpec.IsLater(ImageTag.Of(image), version) ? ImageTag.With(image, version) : image;
    }

    /// <summary>Turns v1.33.4 into 1.33.</summary>
    public static string MinorOf(string version) => string.Join('.', version.TrimStart('v').Split('.').Take(2));
}
