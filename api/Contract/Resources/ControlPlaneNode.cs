namespace Cpctl.Api.Contract.Resources;

/// <summary>One node: the operator writes its spec, that node's agent its status.</summary>
public sealed record ControlPlaneNode : IKubeObject
{
    public string? ApiVersion { get; set; } = OwnApi.Requested;

    public string? Kind { get; set; } = "ControlPlaneNode";

    public ObjectMeta Metadata
    {
        get;
        set => field = value ?? new();
    } = new();

    public ControlPlaneNodeSpec Spec
    {
        get;
        set => field = value ?? new();
    } = new();

    public ControlPlaneNodeStatus? Status { get; set; }
}

/// <summary>What a node should run.</summary>
public sealed record ControlPlaneNodeSpec
{
    public long TargetRevision { get; set; }

    /// <summary>One of <see cref="NodeRoles"/>.</summary>
    public string Role { get; set; } = NodeRoles.ControlPlane;

    public string Ip { get; set; } = "";

    /// <summary>Raised by a person to make the agent attempt its failed target revision once more.</summary>
    public int? Retry { get; set; }

    /// <summary>The node is to leave the cluster; it can't be taken back.</summary>
    public bool? Leave { get; set; }

    /// <summary>The node may be in somebody else's hands: with its leave everything that it knew is replaced.</summary>
    public bool? Evict { get; set; }

    /// <summary>The node that takes this one's place.</summary>
    public string? ReplacedBy { get; set; }

    public RestartRequest? Restart { get; set; }

    public RebootRequest? Reboot { get; set; }

    /// <summary>The operator's; null unless it keeps the node cordoned.</summary>
    public NodeDrain? Drain { get; set; }

    /// <summary>
    /// Id of the restart, reboot or machine configuration that the operator has approved; a control-plane node's agent acts on no other.
    /// </summary>
    public string? AllowedRestart { get; set; }

    /// <summary>Tells the agent once to have its kubelet make its Node again, which was deleted.</summary>
    public string? RegisterNode { get; set; }

    public CertificateRenewal? RenewCertificates { get; set; }

    /// <summary>Name of the node's <see cref="NodePool"/>, which a person writes; null for none.</summary>
    public string? Pool { get; set; }

    /// <summary>
    /// What the node's kubelet gets from its pool, as JSON of a <see cref="KubeletSpec"/>: text, so that every change replaces it as a
    /// whole. The operator writes it when it is the node's turn.
    /// </summary>
    public string? PoolKubelet { get; set; }

    /// <summary>
    /// What the node has from its pool for registries, as JSON of a list of <see cref="RegistrySpec"/>. The operator writes it at once: it
    /// restarts nothing.
    /// </summary>
    public string? PoolRegistries { get; set; }

    /// <summary>The operator writes it when it is the node's turn. Without one, the machine keeps what it has.</summary>
    public MachineAssignment? PoolMachine { get; set; }

    /// <summary>Keys of the labels that the operator has put on the Node for its pool.</summary>
    public IReadOnlyList<string>? PoolLabels { get; set; }

    /// <summary>Taints that the operator has put on the Node for its pool, as key:effect.</summary>
    public IReadOnlyList<string>? PoolTaints { get; set; }
}

/// <summary>A request to restart components of a node, one after the other.</summary>
public sealed record RestartRequest
{
    /// <summary>Tells one request from another; the agent acts on each once.</summary>
    public string Id { get; set; } = "";

    /// <summary>Names of components; all when empty.</summary>
    public IReadOnlyList<string> Components { get; set; } = [];
}

/// <summary>A request to reboot a node's machine. The operator removes it when the node is back.</summary>
public sealed record RebootRequest
{
    /// <summary>Tells one request from another; the machine reboots once for each.</summary>
    public string Id { get; set; } = "";

    /// <summary>No pod is evicted.</summary>
    public bool? SkipDrain { get; set; }

    /// <summary>Id of the machine configuration that needs it; null when a person asked.</summary>
    public string? Configuration { get; set; }
}

/// <summary>How far the eviction of a node's pods is.</summary>
public sealed record NodeDrain
{
    public const string Evicting = "Evicting";
    public const string Blocked = "Blocked";
    public const string Done = "Done";

    /// <summary>What the node is drained for, as in "a reboot".</summary>
    public string Reason { get; set; } = "";

    public DateTimeOffset? Since { get; set; }

    public string State { get; set; } = Evicting;

    /// <summary>Uids of the pods that have yet to go; null until the node is cordoned.</summary>
    public IReadOnlyList<string>? Pods { get; set; }

    /// <summary>Which pods stay, and why.</summary>
    public string? Message { get; set; }
}

/// <summary>Values of ControlPlaneNode.spec.role.</summary>
public static class NodeRoles
{
    public const string ControlPlane = "control-plane";

    public const string Worker = "worker";
}
