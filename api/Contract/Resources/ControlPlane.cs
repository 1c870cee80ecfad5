using System.Text.Json.Nodes;
using System.Text.Json.Serialization;

namespace Cpctl.Api.Contract.Resources;

/// <summary>The one object that describes a control plane; its name is always <see cref="OnlyName"/>.</summary>
public sealed record ControlPlane : IKubeObject
{
    public const string OnlyName = "cluster";

    public string? ApiVersion { get; set; } = OwnApi.Requested;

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

/// <summary>Every setting of a control plane. Initial values equal the defaults of the CRD schema; a test holds the two together.</summary>
public sealed record ControlPlaneSpec
{
    private string? _kubeletTag;

    /// <summary>Kubernetes version, vX.Y.Z. The only field without a default.</summary>
    public string Version { get; set; } = "";

    public string ImageRepository { get; set; } = "registry.k8s.io";

    public string ClusterName { get; set; } = "kubernetes";

    /// <summary>host:port every client uses; null means the first node's address and port 6443.</summary>
    public string? ControlPlaneEndpoint { get; set; }

    public IReadOnlyList<string> CertSANs { get; set; } = [];

    /// <summary>Null for none: clients use a load balancer, a name or a node's address.</summary>
    public VirtualIPSpec? VirtualIP { get; set; }

    public NetworkingSpec Networking { get; set; } = new();

    public ImagesSpec Images { get; set; } = new();

    public EtcdSpec Etcd { get; set; } = new();

    public ApiServerSpec ApiServer { get; set; } = new();

    public ControllerManagerSpec ControllerManager { get; set; } = new();

    public SchedulerSpec Scheduler { get; set; } = new();

    public KubeletSpec? Kubelet { get; set; }

    public KubeProxySpec KubeProxy { get; set; } = new();

    /// <summary>Null runs no DNS.</summary>
    public DnsSpec? Dns { get; set; }

    /// <summary>How nodes reach registries. An entry of a node's pool replaces the one with the same host.</summary>
    public IReadOnlyList<RegistrySpec> Registries { get; set; } = [];

    public CertificatesSpec Certificates { get; set; } = new();

    public EncryptionSpec Encryption { get; set; } = new();

    public RolloutSpec Rollout { get; set; } = new();

    /// <summary>In the order in which they are applied.</summary>
    public IReadOnlyList<ManifestsReference> Manifests { get; set; } = [];

    public ArchivesSpec Archives { get; set; } = new();

    public MetricsSpec Metrics { get; set; } = new();

    /// <summary>Null makes no backups.</summary>
    public BackupSpec? Backup { get; set; }

    /// <summary>Null looks for no releases: versions are those of this spec.</summary>
    public UpdatesSpec? Updates { get; set; }

    /// <summary>
    /// Version, and perhaps @digest, of the kubelets that follow the API servers; null means <see cref="Version"/>. A method, because every
    /// property is a field of the API: only <see cref="EffectiveSpec"/> chooses a tag.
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
    /// <summary>Null means {imageRepository}/etcd:{etcd.version}.</summary>
    public string? Etcd { get; set; }

    /// <summary>Null means {imageRepository}/kube-apiserver:{version}; so do the next three.</summary>
    public string? ApiServer { get; set; }

    public string? ControllerManager { get; set; }

    public string? Scheduler { get; set; }

    public string? KubeProxy { get; set; }

    /// <summary>Null means the CoreDNS that belongs to the Kubernetes release, from imageRepository.</summary>
    public string? CoreDNS { get; set; }

    /// <summary>Null until bootstrap writes the image it runs from.</summary>
    public string? Cpctl { get; set; }

    /// <summary>Null leaves the choice to the container runtime.</summary>
    public string? Pause { get; set; }
}

/// <summary>What the kubelet of every node can be given beside what cpctl gives it.</summary>
[JsonConverter(typeof(KubeletSpecConverter))]
public sealed record KubeletSpec
{
    /// <summary>
    /// Flag name without dashes to value; null for none. It has no default, because agents of earlier releases take every field here for
    /// one of KubeletConfiguration.
    /// </summary>
    public IReadOnlyDictionary<string, string>? ExtraArgs { get; set; }

    /// <summary>Where the program comes from; null for the machine's own. It has no default for the same reason.</summary>
    public KubeletSourceSpec? Source { get; set; }

    /// <summary>Every other field: those of KubeletConfiguration, merged over cpctl's own.</summary>
    public JsonObject? Configuration { get; set; }
}

/// <summary>Where a node's kubelet comes from.</summary>
public sealed record KubeletSourceSpec
{
    /// <summary>An image that holds the program.</summary>
    public const string ImageType = "Image";

    /// <summary>The machine's package manager, from which cpctl installs the version of the API servers.</summary>
    public const string PackageType = "Package";

    /// <summary>The machine has it, from a package, say, and keeps it up to date.</summary>
    public const string NoneType = "None";

    public string Type { get; set; } = "";

    /// <summary>Null means {imageRepository}/kubelet:{version}.</summary>
    public string? Image { get; set; }

    /// <summary>cpctl brings it.</summary>
    [JsonIgnore]
    public bool IsImage => Type == ImageType;
}

/// <summary>How changes reach the nodes.</summary>
public sealed record RolloutSpec
{
    public bool Paused { get; set; }

    /// <summary>Go duration.</summary>
    public string VerifyTimeout { get; set; } = "5m";

    public int MinReadySeconds { get; set; } = 5;

    /// <summary>With two etcd voters, restart etcd although that is an outage.</summary>
    public bool AllowOutage { get; set; }
}

/// <summary>Where manifests of the user's own are.</summary>
public sealed record ManifestsReference
{
    /// <summary>The set that cpctl makes of spec.kubeProxy. No other may have its name.</summary>
    public const string KubeProxy = "kube-proxy";

    /// <summary>The set that cpctl makes of spec.dns. Names of other sets have no dot, so "dns" and "coredns" stay free.</summary>
    public const string Dns = "spec.dns";

    /// <summary>Of the set, unique.</summary>
    public string Name { get; set; } = "";

    /// <summary>In namespace cpctl-system.</summary>
    public string ConfigMap { get; set; } = "";
}

/// <summary>Metrics for a Prometheus that does not run on the node.</summary>
public sealed record MetricsSpec
{
    /// <summary>False leaves them on loopback.</summary>
    public bool Enabled { get; set; } = true;
}

/// <summary>Which archived files and data nodes remove by themselves.</summary>
public sealed record ArchivesSpec
{
    /// <summary>False removes nothing without <c>cpctl archive prune</c>.</summary>
    public bool Prune { get; set; } = true;

    /// <summary>How many of each kind always stay, the newest.</summary>
    public int Keep { get; set; } = 2;

    /// <summary>Of each kind; the oldest beyond it go.</summary>
    public int MaxCount { get; set; } = 10;

    /// <summary>Go duration; what is younger always stays.</summary>
    public string MinAge { get; set; } = "168h";

    /// <summary>Go duration; what is older goes. At least <see cref="MinAge"/>.</summary>
    public string MaxAge { get; set; } = "720h";

    /// <summary>Above this the oldest go, in bytes; 0 for no limit.</summary>
    public long MaxTotalBytes { get; set; }
}
