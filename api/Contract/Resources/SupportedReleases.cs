namespace Cpctl.Api.Contract.Resources;

/// <summary>
/// The Kubernetes and etcd versions that this cpctl supports. Older versions are refused; newer ones get the settings of the newest
/// supported version. The ranges are defined only here; tests check that every text which quotes them agrees.
/// </summary>
public static class SupportedReleases
{
    /// <summary>The oldest supported minor version of Kubernetes 1.x.</summary>
    public const int OldestKubernetesMinor = 20;
    public const int NewestKubernetesMinor = 37;

    /// <summary>The version that the tests run, and that <c>cpctl config init</c> proposes for hosts without a kubelet.</summary>
    public const string TestedKubernetes = "v1.34.3";

    /// <summary>The oldest supported minor version of etcd 3.x. Releases before 3.4 have no learners.</summary>
    public const int OldestEtcdMinor = 4;
    public const int NewestEtcdMinor = 7;

    /// <summary>The first etcd minor version that can be downgraded to the previous one. Source: etcd's downgrade guides.</summary>
    public const int DowngradesSinceEtcdMinor = 6;

    /// <summary>
    /// The default etcd image tags, each with the first Kubernetes minor version that uses it. From 1.34 on they follow kubeadm's
    /// <c>SupportedEtcdVersion</c>; kubeadm's earlier choices have known bugs, or can't be upgraded to etcd 3.6. Never change a row that
    /// cpctl has shipped: running clusters would restart etcd with an image that they may be unable to pull, or that contradicts a pinned
    /// <c>spec.images.etcd</c>. Add newer etcd patch releases to <c>EtcdVersionTable</c> instead.
    /// </summary>
    private static readonly (int SinceKubernetesMinor, string Etcd)[] EtcdReleases =
    [
        (OldestKubernetesMinor, "3.5.31-0"),
        (34, "3.6.11-0"),
        (37, "3.7.0-0"),
    ];

    /// <summary>
    /// The first Kubernetes minor version whose kubelet needs containerd 2.0. containerd 1 does not report its cgroup driver; earlier
    /// kubelets accept that, but warn through the metric kubelet_cri_losing_support. Source: CHANGELOG-1.37, pull request 139121.
    /// </summary>
    public const int NeedsContainerd2SinceKubernetesMinor = 38;

    /// <summary>The first Kubernetes minor version whose kubelet refuses cgroup v1 unless failCgroupV1 is false.</summary>
    public const int NeedsCgroup2SinceKubernetesMinor = 35;

    /// <summary>The supported Kubernetes versions, for messages.</summary>
    public static string KubernetesRange => $"v1.{OldestKubernetesMinor} to v1.{NewestKubernetesMinor}";

    /// <summary>The supported etcd versions, for messages.</summary>
    public static string EtcdRange => $"3.{OldestEtcdMinor} to 3.{NewestEtcdMinor}";

    /// <summary>The default etcd version for each Kubernetes version, for messages.</summary>
    public static string EtcdByKubernetes =>
        string.Join(", ", EtcdReleases.Select(row => $"{row.Etcd} from v1.{row.SinceKubernetesMinor}"));

    extension(ControlPlaneSpec spec)
    {
        /// <summary>The etcd version that runs: the spec's, or the default for its Kubernetes version.</summary>
        public string EtcdVersion => string.IsNullOrEmpty(spec.Etcd.Version) ? EtcdFor(spec.Version) : spec.Etcd.Version;
    }

    /// <summary>The default etcd for a Kubernetes version. Invalid text, which validation rejects, gets the oldest etcd.</summary>
    private static string EtcdFor(string kubernetes)
    {
        var minor = ReleaseVersion.TryParse(kubernetes)?.Minor ?? OldestKubernetesMinor;
        return Array.FindLast(EtcdReleases, row => row.SinceKubernetesMinor <= minor).Etcd ?? EtcdReleases[0].Etcd;
    }
}
