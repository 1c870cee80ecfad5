namespace Cpctl.Api.Contract.Resources;

/// <summary>
/// Settings that a group of nodes shares on top of the cluster's. A node names its pool in <see cref="ControlPlaneNodeSpec.Pool"/>.
/// </summary>
public sealed record NodePool : IKubeObject
{
    public string? ApiVersion { get; set; } = CpctlApiGroup.Requested;

    public string? Kind { get; set; } = "NodePool";

    public ObjectMeta Metadata
    {
        get;
        set => field = value ?? new();
    } = new();

    public NodePoolSpec Spec
    {
        get;
        set => field = value ?? new();
    } = new();

    public NodePoolStatus? Status { get; set; }
}

public sealed record NodePoolSpec
{
    public const string CorrectDrift = "Correct";

    /// <summary>Settings that are merged over ControlPlane.spec.kubelet; null for none.</summary>
    public KubeletSpec? Kubelet { get; set; }

    /// <summary>The pool's registry settings. Each entry replaces the entry of ControlPlane.spec.registries with the same host.</summary>
    public IReadOnlyList<RegistrySpec> Registries { get; set; } = [];

    public IReadOnlyDictionary<string, string> Labels { get; set; } = new Dictionary<string, string>(StringComparer.Ordinal);

    public IReadOnlyList<PoolTaint> Taints { get; set; } = [];

    /// <summary>The configuration of the operating system; null leaves it unmanaged.</summary>
    public MachineSpec? Machine { get; set; }

    /// <summary>What cpctl does when a machine drifts from <see cref="Machine"/>: Correct the drift, or only Report it.</summary>
    public string Drift { get; set; } = CorrectDrift;

    public DrainSpec Drain { get; set; } = new();

    /// <summary>How many of the pool's workers may change or reboot at once, after the first worker has succeeded.</summary>
    public int MaxUnavailable { get; set; } = 1;
}

/// <summary>When and how pods are evicted from the nodes of a pool. A reboot always drains its node.</summary>
public sealed record DrainSpec
{
    public const string Minor = "Minor";
    public const string Always = "Always";
    public const string Proceed = "Proceed";

    /// <summary>Which changes of the kubelet's version drain the node: Minor, Always or Never.</summary>
    public string KubeletUpgrades { get; set; } = Minor;

    public string Timeout { get; set; } = "15m";

    /// <summary>What cpctl does when a drain times out: Wait keeps evicting pods; Proceed goes on although pods remain.</summary>
    public string AfterTimeout { get; set; } = "Wait";
}

/// <summary>A taint that the nodes of a pool get.</summary>
public sealed record PoolTaint
{
    public string Key { get; set; } = "";

    public string? Value { get; set; }

    public string Effect { get; set; } = "";
}

/// <summary>The rollout progress of a pool, written by the operator.</summary>
public sealed record NodePoolStatus
{
    public long? ObservedGeneration { get; set; }

    public int Nodes { get; set; }

    /// <summary>The number of nodes whose kubelet and machine have the pool's current settings.</summary>
    public int Updated { get; set; }

    /// <summary>The number of nodes that are Ready.</summary>
    public int Ready { get; set; }

    public IReadOnlyList<Condition> Conditions { get; set; } = [];
}
