namespace Cpctl.Api.Contract.Resources;

/// <summary>core/v1 Node. The type is named KubeNode to distinguish it from cpctl's own node types.</summary>
public sealed record KubeNode : IKubeObject
{
    public string? ApiVersion { get; set; } = "v1";

    public string? Kind { get; set; } = "Node";

    public ObjectMeta Metadata { get; set; } = new();

    public KubeNodeSpec? Spec { get; set; }

    public KubeNodeStatus? Status { get; set; }

    public bool IsReady() => Status?.Conditions.Any(condition => condition is { Type: "Ready", Status: ConditionStatus.True }) == true;

    /// <summary>
    /// Whether only a missing network plugin keeps the Node from being Ready. If the Ready condition's message starts with "[", the kubelet
    /// is listing several causes, so the result is false.
    /// </summary>
    public bool LacksNetworkPlugin() =>
        Status?.Conditions.FirstOrDefault(condition => condition.Type == "Ready") is { Status: ConditionStatus.False, Message: { } message }
        && !message.StartsWith('[')
        && message.Contains("runtime network not ready", StringComparison.Ordinal);

    /// <summary>Whether the cluster has no network plugin: a Node lacks one, and no Node is Ready.</summary>
    public static bool HaveNoNetworkPlugin(IReadOnlyList<KubeNode> nodes) =>
        !nodes.Any(node => node.IsReady()) && nodes.Any(node => node.LacksNetworkPlugin());
}

public sealed record KubeNodeSpec
{
    public string? PodCIDR { get; set; }

    public IReadOnlyList<string>? PodCIDRs { get; set; }

    public bool? Unschedulable { get; set; }

    public IReadOnlyList<Taint>? Taints { get; set; }
}

public sealed record KubeNodeStatus
{
    public IReadOnlyList<Condition> Conditions { get; set; } = [];

    public IReadOnlyList<NodeAddress> Addresses { get; set; } = [];

    public NodeSystemInfo? NodeInfo { get; set; }
}

public sealed record NodeAddress
{
    public string Type { get; set; } = "";

    public string Address { get; set; } = "";
}

/// <summary>A Node's status.nodeInfo: the versions and the boot id that its kubelet reports.</summary>
public sealed record NodeSystemInfo
{
    public string? KubeletVersion { get; set; }

    public string? ContainerRuntimeVersion { get; set; }

    public string? BootID { get; set; }

    public string? MachineID { get; set; }
}

public sealed record Taint
{
    public string Key { get; set; } = "";

    public string? Value { get; set; }

    public string Effect { get; set; } = "";

    public DateTimeOffset? TimeAdded { get; set; }
}
