using System.Text.Json.Nodes;
using System.Text.Json.Serialization;

namespace Cpctl.Api.Contract.Resources;

/// <summary>The one object that describes a control plane; its name is always <see cref="OnlyName"/>.</summary>
public sealed record ControlPlane : IKubeObject
{
    public const string OnlyName = "cluster";

    public string? ApiVersion { get; set; } = CpctlApiGroup.Requested;

    public string? Kind { get; set; } = "ControlPlane";

    public ObjectMeta Metadata
    {
        get;
        set => field = value ?? new();
    } = new();

    public ControlPlaneSpec Spec
    {
        get;
        set => field = value ?? new();
    } = new();

    public ControlPlaneStatus? Status { get; set; }
}

/// <summary>Every setting of a control plane. Initial values equal the defaults of the CRD schema; a test checks that they match.</summary>
public sealed record ControlPlaneSpec
{
    private string? _kubeletTag;
    private string? _trialVersion;

    /// <summary>Kubernetes version, vX.Y.Z. The only field without a default.</summary>
    public string Version { get; set; } = "";

    public string ImageRepository { get; set; } = "registry.k8s.io";

    public string ClusterName { get; set; } = "kubernetes";

    /// <summary>The host:port at which all clients reach the API; null means the first node's address and port 6443.</summary>
    public string? ControlPlaneEndpoint { get; set; }

    public IReadOnlyList<string> CertSANs { get; set; } = [];

    /// <summary>
    /// The virtual IP of the API servers; null for none, in which case clients use a load balancer, a name or a node's address.
    /// </summary>
    public VirtualIPSpec? VirtualIP { get; set; }

    public NetworkingSpec Networking { get; set; } = new();

    public ImagesSpec Images { get; set; } = new();

    public EtcdSpec Etcd { get; set; } = new();

    public ApiServerSpec ApiServer { get; set; } = new();

    public ControllerManagerSpec ControllerManager { get; set; } = new();

    public SchedulerSpec Scheduler { get; set; } = new();

    public KubeletSpec? Kubelet { get; set; }

    public KubeProxySpec KubeProxy { get; set; } = new();

    /// <summary>cpctl's own pod network; null means that the user installs a network plugin.</summary>
    public PodNetworkSpec? PodNetwork { get; set; }

    /// <summary>The cluster DNS; null means that cpctl deploys none.</summary>
    public DnsSpec? Dns { get; set; }

    /// <summary>
    /// The mirrors and CAs through which nodes reach image registries. A NodePool can override the entry for a registry host.
    /// </summary>
    public IReadOnlyList<RegistrySpec> Registries { get; set; } = [];

    public CertificatesSpec Certificates { get; set; } = new();

    public EncryptionSpec Encryption { get; set; } = new();

    public RolloutSpec Rollout { get; set; } = new();

    /// <summary>How many control-plane nodes to keep, and which workers may replace one; null leaves both to the administrator.</summary>
    public ControlPlaneSizeSpec? ControlPlane { get; set; }

    /// <summary>The user's manifest sets, in the order in which they are applied.</summary>
    public IReadOnlyList<ManifestsReference> Manifests { get; set; } = [];

    public ArchiveRetentionSpec Archives { get; set; } = new();

    public MetricsSpec Metrics { get; set; } = new();

    /// <summary>Settings of backups; null disables them.</summary>
    public BackupSpec? Backup { get; set; }

    /// <summary>Settings of automatic updates. Null disables checking for releases; nodes then run the versions of this spec.</summary>
    public UpdatesSpec? Updates { get; set; }

    /// <summary>Optional safety steps for Kubernetes upgrades: a rehearsal on copied data, and a reversible trial; null for none.</summary>
    public UpgradeSpec? Upgrade { get; set; }

    /// <summary>
    /// Returns the new release of API server, controller manager and scheduler during a trial (a reversible minor upgrade); otherwise null.
    /// The effective spec and revisions then keep the old release in <see cref="Version"/>, for kubelets, add-ons, etcd and all rules.
    /// </summary>
    public string? TrialVersion() => _trialVersion;

    public ControlPlaneSpec WithTrialVersion(string? version) => this with { _trialVersion = version };

    /// <summary>
    /// Returns the version, with an optional <c>@digest</c>, that an automatic update has chosen for cpctl-managed kubelets; null means
    /// <see cref="Version"/>. Only <see cref="EffectiveSpec"/> sets it. It is a method because a property would become an API field.
    /// </summary>
    public string? KubeletTag() => _kubeletTag;

    internal ControlPlaneSpec WithKubeletTag(string? tag) => this with { _kubeletTag = tag };
}

/// <summary>Address ranges and DNS domain; immutable after bootstrap.</summary>
public sealed record NetworkingSpec
{
    public string PodSubnet { get; set; } = "10.244.0.0/16";

    public string ServiceSubnet { get; set; } = "10.96.0.0/12";

    public string DnsDomain { get; set; } = "cluster.local";
}

/// <summary>Image references that differ from the ones derived from imageRepository and versions.</summary>
public sealed record ImagesSpec
{
    /// <summary>The etcd image; null means {imageRepository}/etcd:{etcd.version}.</summary>
    public string? Etcd { get; set; }

    /// <summary>
    /// The kube-apiserver image; null means {imageRepository}/kube-apiserver:{version}. The images of kube-controller-manager,
    /// kube-scheduler and kube-proxy default in the same way.
    /// </summary>
    public string? ApiServer { get; set; }

    public string? ControllerManager { get; set; }

    public string? Scheduler { get; set; }

    public string? KubeProxy { get; set; }

    /// <summary>The CoreDNS image; null means the CoreDNS that belongs to the Kubernetes release, from imageRepository.</summary>
    public string? CoreDNS { get; set; }

    /// <summary>The image of cpctl's agent and operator; if null, <c>cpctl bootstrap</c> fills in the image that it runs from.</summary>
    public string? Cpctl { get; set; }

    /// <summary>The pause (pod sandbox) image; null leaves the choice to the container runtime.</summary>
    public string? Pause { get; set; }
}

/// <summary>The user's settings for the kubelet of every node.</summary>
[JsonConverter(typeof(KubeletSpecConverter))]
public sealed record KubeletSpec
{
    /// <summary>
    /// Extra kubelet flags, by name without leading dashes; null for none. The default is null rather than empty, because agents of earlier
    /// cpctl releases would mistake even an empty extraArgs for a KubeletConfiguration field.
    /// </summary>
    public IReadOnlyDictionary<string, string>? ExtraArgs { get; set; }

    /// <summary>Where the kubelet binary comes from; null uses the machine's. As for ExtraArgs, older agents need a null default.</summary>
    public KubeletSourceSpec? Source { get; set; }

    /// <summary>The KubeletConfiguration fields of spec.kubelet, which override those that cpctl generates.</summary>
    public JsonObject? Configuration { get; set; }
}

/// <summary>Where a node's kubelet comes from.</summary>
public sealed record KubeletSourceSpec
{
    /// <summary>cpctl takes the kubelet binary from a container image.</summary>
    public const string ImageType = "Image";

    /// <summary>cpctl installs the kubelet with the machine's package manager, in the version of the API servers.</summary>
    public const string PackageType = "Package";

    /// <summary>cpctl does not manage the kubelet binary; the machine's owner installs and updates it.</summary>
    public const string NoneType = "None";

    public string Type { get; set; } = "";

    /// <summary>The image that holds the kubelet binary; null means {imageRepository}/kubelet:{version}.</summary>
    public string? Image { get; set; }

    /// <summary>Whether cpctl takes the kubelet binary from an image.</summary>
    [JsonIgnore]
    public bool IsImage => Type == ImageType;
}

/// <summary>The settings of rollouts: pause, time limits, and how many nodes change at a time.</summary>
public sealed record RolloutSpec
{
    public bool Paused { get; set; }

    /// <summary>
    /// How long a component has to become healthy before its node falls back to the last good revision, as a Go duration.
    /// </summary>
    public string VerifyTimeout { get; set; } = "5m";

    public int MinReadySeconds { get; set; } = 5;

    /// <summary>Whether a rollout may restart etcd in a cluster of two voters, although that causes an outage.</summary>
    public bool AllowOutage { get; set; }

    /// <summary>
    /// How many workers outside any NodePool, and how many kube-proxy pods, a rollout may update at the same time; null for the defaults.
    /// </summary>
    public int? MaxUnavailable { get; set; }
}

/// <summary>Refers to a ConfigMap that holds a set of the user's manifests.</summary>
public sealed record ManifestsReference
{
    /// <summary>The reserved name of the manifest set that cpctl generates from spec.kubeProxy.</summary>
    public const string KubeProxy = "kube-proxy";

    /// <summary>
    /// The name of the set of CoreDNS manifests that cpctl generates from spec.dns. It has a dot, which users' set names can't have, so
    /// users may still call their own sets "dns" or "coredns".
    /// </summary>
    public const string Dns = "spec.dns";

    /// <summary>The manifest set's unique name.</summary>
    public string Name { get; set; } = "";

    /// <summary>The name of the ConfigMap in namespace cpctl-system that holds the manifests.</summary>
    public string ConfigMap { get; set; } = "";
}

/// <summary>Settings for serving a node's metrics to a Prometheus on another machine.</summary>
public sealed record MetricsSpec
{
    /// <summary>Whether nodes serve metrics to other machines; false serves them only on loopback.</summary>
    public bool Enabled { get; set; } = true;
}

/// <summary>The policy by which nodes prune their archives of replaced files and etcd data.</summary>
public sealed record ArchiveRetentionSpec
{
    /// <summary>Whether nodes prune their archives automatically; if false, only <c>cpctl archive prune</c> does.</summary>
    public bool Prune { get; set; } = true;

    /// <summary>The number of newest archives of each kind that are always kept.</summary>
    public int Keep { get; set; } = 2;

    /// <summary>The maximum number of archives of each kind; the oldest beyond it are removed.</summary>
    public int MaxCount { get; set; } = 10;

    /// <summary>The age below which an archive is always kept, as a Go duration.</summary>
    public string MinAge { get; set; } = "168h";

    /// <summary>The age above which an archive is removed, as a Go duration. At least <see cref="MinAge"/>.</summary>
    public string MaxAge { get; set; } = "720h";

    /// <summary>Above this total size, the oldest archives are removed; 0 for no limit.</summary>
    public long MaxTotalBytes { get; set; }
}
