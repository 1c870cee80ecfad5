namespace Cpctl.Api.Contract.Status;

/// <summary>The condition types in a ControlPlane's status. Features can add further types through <c>IConditionRule</c>.</summary>
public static class ConditionTypes
{
    /// <summary>The condition that clients can use the API and etcd accepts writes.</summary>
    public const string Available = "Available";

    /// <summary>The condition that nodes are moving to another control-plane revision.</summary>
    public const string Progressing = "Progressing";

    /// <summary>The condition that the cluster has a problem that will not resolve itself.</summary>
    public const string Degraded = "Degraded";

    /// <summary>The condition that a user may request a version change now.</summary>
    public const string Upgradeable = "Upgradeable";

    /// <summary>All etcd members hold the same data, according to a comparison of hashes.</summary>
    public const string EtcdConsistent = "EtcdConsistent";

    /// <summary>The condition that every reporting node reaches the API at the cluster's endpoint.</summary>
    public const string EndpointReachable = "EndpointReachable";

    /// <summary>
    /// The condition that the pods of cpctl's kube-proxy and DNS are available, and the workers are Ready. The control plane does not
    /// depend on it.
    /// </summary>
    public const string DataPlaneReady = "DataPlaneReady";

    /// <summary>
    /// The condition that every manifest of <c>spec.manifests</c> is applied; absent if there are none. The control plane does not depend
    /// on it.
    /// </summary>
    public const string ManifestsApplied = "ManifestsApplied";

    /// <summary>
    /// The condition that every NodePool can be applied, and that each pool named by a node exists; absent if no pools are used. The
    /// control plane does not depend on it.
    /// </summary>
    public const string NodePoolsApplied = "NodePoolsApplied";

    /// <summary>
    /// The condition that workers, node pools, kube-proxy and DNS run their current settings. Only operators that roll such settings out
    /// write it, so a worker that sees the condition waits for the operator instead of applying new settings by itself.
    /// </summary>
    public const string RolloutsComplete = "RolloutsComplete";

    /// <summary>The condition that a newer patch release exists; present only with spec.updates.</summary>
    public const string UpdateAvailable = "UpdateAvailable";

    /// <summary>The condition that the operator can't install the newer release; present only with spec.updates.</summary>
    public const string UpdateBlocked = "UpdateBlocked";

    /// <summary>The condition that the spec is valid, so that a revision can be rendered from it.</summary>
    public const string SpecValid = "SpecValid";

    /// <summary>The kstatus condition, for GitOps tools, that every node runs the current spec and clients can use the API.</summary>
    public const string Ready = "Ready";

    /// <summary>The kstatus condition, for GitOps tools, that the last change can't proceed until a user fixes something.</summary>
    public const string Stalled = "Stalled";

    /// <summary>The kstatus conditions, which summarize the others for GitOps tools and scripts.</summary>
    public static IReadOnlyList<string> ForPrograms { get; } = [Ready, Stalled];
}
