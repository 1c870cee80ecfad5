namespace Cpctl.Api.Contract.Resources;

/// <summary>The API object of one control-plane node or worker: the operator writes its spec, and the node's agent its status.</summary>
public sealed record ControlPlaneNode : IKubeObject
{
    public string? ApiVersion { get; set; } = CpctlApiGroup.Requested;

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

/// <summary>The desired state of one node, such as its role and the control-plane revision that it should run.</summary>
public sealed record ControlPlaneNodeSpec
{
    public long TargetRevision { get; set; }

    /// <summary>The node's role, one of <see cref="NodeRoles"/>.</summary>
    public string Role { get; set; } = NodeRoles.ControlPlane;

    /// <summary>Requests that the node become a control-plane node or a worker. The operator clears it when that is done.</summary>
    public string? DesiredRole { get; set; }

    public string Ip { get; set; } = "";

    /// <summary>A counter that a user increments to make the agent attempt its failed target revision once more.</summary>
    public int? Retry { get; set; }

    /// <summary>Requests the node's removal from the cluster. It can't be undone.</summary>
    public bool? Leave { get; set; }

    /// <summary>Marks a leaving node as possibly compromised, so that every cluster key that it held is rotated.</summary>
    public bool? Evict { get; set; }

    public string? ReplacedBy { get; set; }

    public RestartRequest? Restart { get; set; }

    public RebootRequest? Reboot { get; set; }

    /// <summary>The progress of the node's drain, set by the operator while it keeps the node cordoned; null otherwise.</summary>
    public NodeDrain? Drain { get; set; }

    /// <summary>
    /// The id of the restart, reboot or machine configuration that the operator has approved for this node. On a control-plane node, the
    /// agent starts such an operation only if the operation's id equals this value.
    /// </summary>
    public string? AllowedRestart { get; set; }

    /// <summary>The id of a request that the agent restart the kubelet once, so that the kubelet recreates a deleted Node object.</summary>
    public string? RegisterNode { get; set; }

    public CertificateRenewalRequest? RenewCertificates { get; set; }

    /// <summary>
    /// The new settings from the ControlPlane that this worker is to apply, as JSON. The operator sets the field when a rollout reaches the
    /// worker, and clears it once the worker runs them. While it is null, the worker keeps its current settings.
    /// </summary>
    public string? WorkerSettings { get; set; }

    /// <summary>The name of the node's <see cref="NodePool"/>, set by the user; null for none.</summary>
    public string? Pool { get; set; }

    /// <summary>
    /// The pool's kubelet settings, as JSON of a <see cref="KubeletSpec"/>. It is a string so that every patch replaces it as a whole. The
    /// operator writes it when the pool's rollout reaches the node.
    /// </summary>
    public string? PoolKubelet { get; set; }

    /// <summary>
    /// The pool's registry settings, as a JSON list of <see cref="RegistrySpec"/>. The operator writes them to all nodes at once, and each
    /// agent applies them when the rollout reaches its node.
    /// </summary>
    public string? PoolRegistries { get; set; }

    /// <summary>
    /// The pool's machine configuration, which the operator writes when the rollout reaches the node. Null leaves the machine unchanged.
    /// </summary>
    public AssignedMachineConfig? PoolMachine { get; set; }

    /// <summary>Keys of the labels that the operator has put on the Node for its pool.</summary>
    public IReadOnlyList<string>? PoolLabels { get; set; }

    /// <summary>Taints that the operator has put on the Node for its pool, as key:effect.</summary>
    public IReadOnlyList<string>? PoolTaints { get; set; }
}

/// <summary>A request to restart components of a node, one after the other.</summary>
public sealed record RestartRequest
{
    /// <summary>Identifies the restart request; the agent acts on each id once.</summary>
    public string Id { get; set; } = "";

    /// <summary>The names of the components to restart; empty for all.</summary>
    public IReadOnlyList<string> Components { get; set; } = [];
}

/// <summary>A request to reboot a node's machine. The operator removes it when the node is back.</summary>
public sealed record RebootRequest
{
    /// <summary>Identifies the reboot request; the machine reboots once for each id.</summary>
    public string Id { get; set; } = "";

    /// <summary>Whether the node reboots without being drained first.</summary>
    public bool? SkipDrain { get; set; }

    /// <summary>The id of the machine configuration that needs the reboot; null if a user requested it.</summary>
    public string? Configuration { get; set; }
}

public sealed record NodeDrain
{
    public const string Evicting = "Evicting";
    public const string Blocked = "Blocked";
    public const string Done = "Done";

    /// <summary>The value of <see cref="Reason"/> when a node is drained for OS updates.</summary>
    public const string ForUpdates = "updates";

    /// <summary>The reason for draining the node, as a phrase such as "a reboot".</summary>
    public string Reason { get; set; } = "";

    public DateTimeOffset? Since { get; set; }

    public string State { get; set; } = Evicting;

    /// <summary>The UIDs of the pods that are still to be evicted; null until the node is cordoned.</summary>
    public IReadOnlyList<string>? Pods { get; set; }

    /// <summary>Explains which pods the drain has not evicted yet, and why.</summary>
    public string? Message { get; set; }
}

public static class NodeRoles
{
    public const string ControlPlane = "control-plane";

    public const string Worker = "worker";
}
