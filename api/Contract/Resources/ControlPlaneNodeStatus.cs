namespace Cpctl.Api.Contract.Resources;

/// <summary>What a node's agent reports.</summary>
public sealed record ControlPlaneNodeStatus
{
    public long? CurrentRevision { get; set; }

    public long? LastGoodRevision { get; set; }

    public long? FailedRevision { get; set; }

    /// <summary>
    /// The highest control-plane revision number ever assigned to the node, as recorded on its disk. The operator numbers new revisions
    /// above it, so that no number is reused.
    /// </summary>
    public long? HighestRevision { get; set; }

    /// <summary>Why the node rolled back FailedRevision: the exit code and the last log lines.</summary>
    public string? FailureReason { get; set; }

    /// <summary>The image that could not be pulled, if that is why the revision failed.</summary>
    public string? MissingImage { get; set; }

    public string? Phase { get; set; }

    public IReadOnlyList<ComponentStatus> Components { get; set; } = [];

    public EtcdNodeStatus? Etcd { get; set; }

    public IReadOnlyList<CertificateStatus> Certificates { get; set; } = [];

    /// <summary>Unexpected files in the static pod directory, which the kubelet runs.</summary>
    public IReadOnlyList<string> StrayManifests { get; set; } = [];

    /// <summary>Fingerprints of the CA, signing and encryption keys that the node has adopted; null if no key was ever rotated.</summary>
    public ClusterKeysStatus? Keys { get; set; }

    /// <summary>
    /// The state of the cluster's CA and signing keys on the node's disk; null for workers, and when the agent does not report it.
    /// </summary>
    public NodeSigningKeysStatus? Signers { get; set; }

    /// <summary>The KMS plugins that the node's API server needs or will need.</summary>
    public IReadOnlyList<KmsPluginStatus> KmsPlugins { get; set; } = [];

    /// <summary>
    /// Whether the node reaches the cluster's API endpoint and, while spec.controlPlaneEndpoint is being changed, the new one.
    /// </summary>
    public IReadOnlyList<ApiReachabilityStatus> Endpoints { get; set; } = [];

    /// <summary>The API servers of other control-plane nodes that this node does not reach.</summary>
    public IReadOnlyList<ApiReachabilityStatus> UnreachableApiServers { get; set; } = [];

    /// <summary>Id of the <see cref="RestartRequest"/> that was carried out last.</summary>
    public string? Restarted { get; set; }

    /// <summary>
    /// The id of the last spec.registerNode request that the agent carried out, by restarting the kubelet to recreate a deleted Node
    /// object. It tells the operator that the machine was still running after the Node was deleted.
    /// </summary>
    public string? RegisteredNode { get; set; }

    /// <summary>Id of the <see cref="CertificateRenewalRequest"/> that was carried out last.</summary>
    public string? RenewedCertificates { get; set; }

    /// <summary>
    /// The id of the NodePool's kubelet settings (spec.poolKubelet) that the kubelet runs with; null if there are none, and while the node
    /// is applying a change.
    /// </summary>
    public string? PoolKubeletId { get; set; }

    /// <summary>The id of the ControlPlane settings that this worker has applied successfully; null on control-plane nodes.</summary>
    public string? WorkerSettingsId { get; set; }

    /// <summary>
    /// The id of the ControlPlane settings that this worker is still applying, or has failed to apply; null if there are none.
    /// </summary>
    public string? PendingWorkerSettingsId { get; set; }

    /// <summary>The version and source of the node's kubelet; null until cpctl's systemd unit has started it.</summary>
    public KubeletStatus? Kubelet { get; set; }

    /// <summary>The progress of the machine configuration; null when the agent does not report it.</summary>
    public MachineStatus? Machine { get; set; }

    /// <summary>
    /// The id of the registry settings that the node uses. Null if the node's agent does not take part in registry rollouts, and so applies
    /// every change of these settings at once, without waiting for its turn.
    /// </summary>
    public string? RegistriesId { get; set; }

    /// <summary>The id of the registry settings that failed on this node; <see cref="RegistryProblem"/> says why.</summary>
    public string? FailedRegistriesId { get; set; }

    /// <summary>Why the container runtime does not use all registry settings; null if it does, or if that is unknown.</summary>
    public string? RegistryProblem { get; set; }

    /// <summary>The state of the virtual IP on this node; null for workers, and without spec.virtualIP.</summary>
    public VirtualIPStatus? VirtualIP { get; set; }

    /// <summary>The node's current IP address, as its agent detected it.</summary>
    public string? Address { get; set; }

    /// <summary>The node's actual role; null while a worker is being promoted, or if the agent is too old to report it.</summary>
    public string? Role { get; set; }

    /// <summary>A random id of the reporting machine's current boot; null when the agent does not report it.</summary>
    public string? BootId { get; set; }

    /// <summary>A second machine, such as a clone, that claims to be this node; null if none. The clone or the operator sets it.</summary>
    public DuplicateNodeStatus? Duplicate { get; set; }

    /// <summary>The state of the node's operator; null for workers, and until the agent has probed it.</summary>
    public OperatorStatus? Operator { get; set; }

    public string? AgentVersion { get; set; }

    /// <summary>The machine's version of control groups, 1 or 2; null when the agent does not report it.</summary>
    public int? CgroupVersion { get; set; }

    /// <summary>The features that the agent supports; null for workers, and when the agent does not report them.</summary>
    public AgentCapabilitiesStatus? Capabilities { get; set; }

    /// <summary>How fresh this status is, and which of the agent's activities keep failing; null if the agent does not report it.</summary>
    public NodeDiagnostics? Diagnostics { get; set; }

    public DateTimeOffset? LastHeartbeat { get; set; }
}

/// <summary>A second machine, such as a disk clone, that uses the identity of an existing node.</summary>
public sealed record DuplicateNodeStatus
{
    public string Address { get; set; } = "";

    /// <summary>The duplicate machine's boot id, which tells it apart from the original when both have the same IP address.</summary>
    public string? BootId { get; set; }

    /// <summary>Why the duplicate machine can't stop the pods that it runs under this node's identity; null if it can.</summary>
    public string? Problem { get; set; }

    /// <summary>
    /// When the duplicate machine was last seen, by the clock of whoever wrote this record. The operator removes the record if this time
    /// stops advancing.
    /// </summary>
    public DateTimeOffset? SeenAt { get; set; }
}

/// <summary>The revision, readiness and restarts of one component on a node, such as kube-apiserver.</summary>
public sealed record ComponentStatus
{
    public string Name { get; set; } = "";

    public long? Revision { get; set; }

    public bool Ready { get; set; }

    public int Restarts { get; set; }

    public string? Message { get; set; }
}

/// <summary>The version and source image of the kubelet binary that a node runs.</summary>
public sealed record KubeletStatus
{
    /// <summary>The kubelet's version, such as v1.20.2; null if the binary does not report it.</summary>
    public string? Version { get; set; }

    /// <summary>The image that the kubelet binary was extracted from; null for the kubelet installed on the machine.</summary>
    public string? Image { get; set; }
}

/// <summary>The state of the etcd member on a node, as the node's agent reports it.</summary>
public sealed record EtcdNodeStatus
{
    /// <summary>The etcd member's id, as 16 hexadecimal digits.</summary>
    public string? MemberId { get; set; }

    /// <summary>The etcd cluster's id, as 16 hexadecimal digits.</summary>
    public string? ClusterId { get; set; }

    public long? Epoch { get; set; }

    public bool? WantsToJoin { get; set; }

    public bool? WantsToLeave { get; set; }

    public string? PeerURL { get; set; }

    /// <summary>The size of the member's database in bytes.</summary>
    public long? DbSize { get; set; }

    public long? RaftIndex { get; set; }

    /// <summary>
    /// The bytes on disk of the etcd member's database and incoming snapshots, set while the member is a learner or does not respond.
    /// Growth shows that the member is catching up, before etcd itself can report that.
    /// </summary>
    public long? ReceivedBytes { get; set; }
}

/// <summary>
/// The state of the cluster's CA and signing keys on a control-plane node's disk. The agent checks them for every status report.
/// </summary>
public sealed record NodeSigningKeysStatus
{
    /// <summary>
    /// The generation of the node's CA and signing keys, which each step of a key rotation increases; null when the keys are not usable.
    /// </summary>
    public long? Generation { get; set; }

    /// <summary>
    /// SHA-256 of the cluster CA's signing certificate, in lower-case hexadecimal; null when the node's CA and signing keys are not usable.
    /// </summary>
    public string? Authority { get; set; }

    /// <summary>Why the node's CA and signing keys are not usable; null when they are.</summary>
    public string? Problem { get; set; }
}

/// <summary>Whether a node reaches the API at an endpoint.</summary>
public sealed record ApiReachabilityStatus
{
    /// <summary>The API endpoint that was probed, as host:port.</summary>
    public string Endpoint { get; set; } = "";

    /// <summary>Why no ready API server answers at the endpoint; null when one does.</summary>
    public string? Problem { get; set; }

    /// <summary>
    /// SHA-256 of the API server's certificate, in lower-case hexadecimal. Set only for a new endpoint that the spec requests and the
    /// cluster does not use yet.
    /// </summary>
    public string? Fingerprint { get; set; }
}

/// <summary>The state of a KMS plugin, as probed by the node's agent.</summary>
public sealed record KmsPluginStatus
{
    public string Endpoint { get; set; } = "";

    /// <summary>The id of the KMS key that the plugin encrypts with; null when the plugin does not respond.</summary>
    public string? KeyId { get; set; }

    /// <summary>Why API servers can't use the KMS plugin; null when they can.</summary>
    public string? Problem { get; set; }
}

public sealed record VirtualIPStatus
{
    /// <summary>Whether the node holds the virtual IP.</summary>
    public bool Held { get; set; }

    /// <summary>Why the node can't take the virtual IP or may lose it; null if there is no problem.</summary>
    public string? Problem { get; set; }
}

/// <summary>The state of the operator on a node, as probed by the node's agent.</summary>
public sealed record OperatorStatus
{
    /// <summary>Whether this node's operator holds the leader-election Lease and runs the controllers.</summary>
    public bool Leads { get; set; }

    /// <summary>What prevents the operator from leading, or from working as the leader; null if nothing does.</summary>
    public string? Problem { get; set; }

    /// <summary>The operator's activities that keep failing.</summary>
    public IReadOnlyList<FailingActivityStatus> Failures { get; set; } = [];
}
