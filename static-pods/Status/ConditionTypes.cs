namespace Cpctl.StaticPods.Status;

/// <summary>The conditions of a ControlPlane, beside those that other features add (<see cref="IConditionRule"/>).</summary>
public static class ConditionTypes
{
    /// <summary>Clients can use the API and etcd accepts writes.</summary>
    public const string Available = "Available";

    /// <summary>Nodes are on the way to another revision.</summary>
    public const string Progressing = "Progressing";

    /// <summary>Something is wrong that does not remedy itself.</summary>
    public const string Degraded = "Degraded";

    /// <summary>Another version may be asked for now.</summary>
    public const string Upgradeable = "Upgradeable";

    /// <summary>Every etcd member holds the same, as a comparison of hashes says.</summary>
    public const string EtcdConsistent = "EtcdConsistent";

    /// <summary>Every node that reports reaches the API at the cluster's endpoint.</summary>
    public const string EndpointReachable = "EndpointReachable";

    /// <summary>Every manifest of spec.manifests is applied; only with manifests. The control plane does not depend on it.</summary>
    public const string ManifestsApplied = "ManifestsApplied";

    /// <summary>
    /// Every node pool can be applied, and every node's pool exists; only with pools. The control plane does not depend on it.
    /// </summary>
    public const string NodePoolsApplied = "NodePoolsApplied";

    /// <summary>There is a newer patch release; only with spec.updates.</summary>
    public const string UpdateAvailable = "UpdateAvailable";

    /// <summary>Something keeps the operator from installing it; only with spec.updates.</summary>
    public const string UpdateBlocked = "UpdateBlocked";

    /// <summary>A revision can be made of the spec.</summary>
    public const string SpecValid = "SpecValid";

    /// <summary>Every node runs the present spec, and clients can use the API: for programs, as kstatus defines it.</summary>
    public const string Ready = "Ready";

    /// <summary>The last change does not go on before a person corrects something: for programs, as kstatus defines it.</summary>
    public const string Stalled = "Stalled";

    /// <summary>They repeat the others for programs.</summary>
    public static IReadOnlyList<string> ForPrograms { get; } = [Ready, Stalled];
}
