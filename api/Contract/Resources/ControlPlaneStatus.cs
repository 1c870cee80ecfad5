namespace Cpctl.Api.Contract.Resources;

/// <summary>The status of the whole control plane, written by the operator.</summary>
public sealed record ControlPlaneStatus
{
    public IReadOnlyList<Condition> Conditions { get; set; } = [];

    /// <summary>Warnings about risks that are not faults, such as having no backups. They change no condition.</summary>
    public IReadOnlyList<ControlPlaneNotice> Notices { get; set; } = [];

    public long? ObservedGeneration { get; set; }

    /// <summary>
    /// The newest generation of the spec that is known to work: a control-plane node has run it successfully, and no node has rolled it
    /// back. Workers do not apply newer generations.
    /// </summary>
    public long? ProvenGeneration { get; set; }

    /// <summary>spec.kubelet of <see cref="ProvenGeneration"/>, as JSON.</summary>
    public string? ProvenKubelet { get; set; }

    /// <summary>The operator's heartbeat: when it last wrote this status, by its clock. It writes even if nothing has changed.</summary>
    public DateTimeOffset? RenewedAt { get; set; }

    /// <summary>The node of the operator that last wrote this status.</summary>
    public string? RenewedBy { get; set; }

    public long? LatestRevision { get; set; }

    /// <summary>Kubernetes version that every control-plane node runs.</summary>
    public string? Version { get; set; }

    /// <summary>
    /// The cpctl image that workers run when the spec names none; it is published here because workers can't read control-plane revisions.
    /// It comes from the newest revision that a node has verified and no node has rolled back, or else from the newest revision. Null if an
    /// operator of an earlier release wrote the status.
    /// </summary>
    public string? CpctlImage { get; set; }

    /// <summary>
    /// The API endpoint (host:port) in the newest control-plane revision; null if an operator of an earlier release wrote the status. See
    /// <see cref="ActiveApiEndpoint"/>.
    /// </summary>
    public string? Endpoint { get; set; }

    public IReadOnlyList<NodeRevisionStatus> Nodes { get; set; } = [];

    /// <summary>
    /// The NodePool of each control-plane node. If a ControlPlaneNode is deleted, its entry stays while its etcd member exists, so that the
    /// operator can recreate the object with the same pool.
    /// </summary>
    public IReadOnlyList<NodePoolMembership> PooledNodes { get; set; } = [];

    /// <summary>
    /// The progress of the changes that are not part of a control-plane revision: workers, pools, kube-proxy and DNS. Null until the
    /// operator has checked all of them.
    /// </summary>
    public IReadOnlyList<BatchRolloutSummary>? Rollouts { get; set; }

    /// <summary>The nodes that test the latest revision first, or on which it has failed; null if there are none.</summary>
    public IReadOnlyList<CanaryNodeRecord>? RevisionCanaries { get; set; }

    /// <summary>
    /// The nodes that test new worker, pool or registry settings first, or on which those settings have failed; null if there are none.
    /// </summary>
    public IReadOnlyList<CanaryNodeRecord>? SettingsCanaries { get; set; }

    public EtcdClusterStatus? Etcd { get; set; }

    /// <summary>
    /// The operation that is allowed to disrupt a control-plane node now, and those that wait for their turn; null if there are none.
    /// </summary>
    public DisruptionGateStatus? Gate { get; set; }

    public DateTimeOffset? SoonestCertificateExpiry { get; set; }

    /// <summary>Fingerprints of the CA, signing and encryption keys that are published to the nodes; null until one is rotated.</summary>
    public ClusterKeysStatus? Keys { get; set; }

    /// <summary>The key rotation that is under way, or the last one.</summary>
    public KeyRotationStatus? Rotation { get; set; }

    /// <summary>When each key was last rotated, by its name in <c>cpctl certs rotate</c>; null until one is rotated.</summary>
    public IReadOnlyDictionary<string, DateTimeOffset>? Rotated { get; set; }

    /// <summary>The state of backups; null if none are configured.</summary>
    public BackupStatus? Backup { get; set; }

    /// <summary>The progress of the continuous backup of etcd; null without spec.backup.continuous.</summary>
    public ContinuousBackupStatus? ContinuousBackup { get; set; }

    /// <summary>The state of automatic updates; null without spec.updates.</summary>
    public UpdatesStatus? Updates { get; set; }

    /// <summary>The latest upgrade rehearsal (a test on copied data) and trial (a reversible upgrade); null before the first.</summary>
    public UpgradeStatus? Upgrade { get; set; }

    /// <summary>The state of spare workers and of nodes that change their role; null if there are none.</summary>
    public SparesAndPromotionsStatus? ControlPlane { get; set; }
}

/// <summary>The control-plane revision of one node, as the operator last observed it.</summary>
public sealed record NodeRevisionStatus
{
    public string Name { get; set; } = "";

    public long? CurrentRevision { get; set; }

    public long? TargetRevision { get; set; }

    public bool Ready { get; set; }
}

/// <summary>A warning about a risk that is not a fault, such as having no backups.</summary>
public sealed record ControlPlaneNotice
{
    /// <summary>The notice's one-word, machine-readable reason.</summary>
    public string Reason { get; set; } = "";

    /// <summary>Describes the risk and how to remove it.</summary>
    public string Message { get; set; } = "";
}

/// <summary>Records which NodePool a control-plane node belongs to.</summary>
public sealed record NodePoolMembership
{
    public string Name { get; set; } = "";

    public string Pool { get; set; } = "";
}
