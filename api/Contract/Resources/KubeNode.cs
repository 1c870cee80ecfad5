namespace Cpctl.Api.Contract.Resources;

/// <summary>core/v1 Node; the prefix distinguishes it from cpctl's own node types.</summary>
public sealed record KubeNode : IKubeObject
{
    public string? ApiVersion { get; set; } = "v1";

    public string? Kind { get; set; } = "Node";

    public ObjectMeta Metadata { get; set; } = new();

    public KubeNodeSpec? Spec { get; set; }

    public KubeNodeStatus? Status { get; set; }

    public bool IsReady() => Status?.Conditions.Any(condition => condition is { Type: "Ready", Status: ConditionStatus.True }) == true;
}

/// <summary>Spec of a Node.</summary>
public sealed record KubeNodeSpec
{
    public string? PodCIDR { get; set; }

    public bool? Unschedulable { get; set; }

    public IReadOnlyList<Taint>? Taints { get; set; }
}

/// <summary>Status of a Node.</summary>
public sealed record KubeNodeStatus
{
    public IReadOnlyList<Condition> Conditions { get; set; } = [];

    public IReadOnlyList<NodeAddress> Addresses { get; set; } = [];

    public NodeSystemInfo? NodeInfo { get; set; }
}

/// <summary>An address of a Node.</summary>
public sealed record NodeAddress
{
    public string Type { get; set; } = "";

    public string Address { get; set; } = "";
}

/// <summary>Versions a kubelet reports.</summary>
public sealed record NodeSystemInfo
{
    public string? KubeletVersion { get; set; }

    public string? ContainerRuntimeVersion { get; set; }

    public string? BootID { get; set; }

    public string? MachineID { get; set; }
}

/// <summary>A taint of a Node.</summary>
public sealed record Taint
{
    public string Key { get; set; } = "";

    public string? Value { get; set; }

    public string Effect { get; set; } = "";

    /// <summary>When the taint was added; optional.</summary>
    public DateTimeOffset? TimeAdded { get; set; }
}
