namespace Cpctl.Api.Contract.Resources;

/// <summary>What the operator knows about the whole control plane.</summary>
public sealed record ControlPlaneStatus
{
    public IReadOnlyList<Condition> Conditions { get; set; } = [];

    public long? ObservedGeneration { get; set; }

    /// <summary>
    /// The newest generation whose revision a control-plane node has verified and none has given up: workers follow no other.
    /// </summary>
    public long? ProvenGeneration { get; set; }

    /// <summary>When the operator that leads wrote this last, changed or not; by its clock.</summary>
    public DateTimeOffset? RenewedAt { get; set; }

    /// <summary>The node of the operator that did.</summary>
    public string? RenewedBy { get; set; }

    public long? LatestRevision { get; set; }

    /// <summary>Kubernetes version that every control-plane node runs.</summary>
    public string? Version { get; set; }

    /// <summary>
    /// Image of agent and operator by the newest proven revision, or by the newest while none is proven: what workers, which may read no
    /// revision, run when the spec names none. Null from an operator of an earlier release.
    /// </summary>
    public string? CpctlImage { get; set; }

    /// <summary>host:port in the newest revision; null from an operator of an earlier release. See <see cref="EndpointInUse"/>.</summary>
    public string? Endpoint { get; set; }

    public IReadOnlyList<NodeRevision> Nodes { get; set; } = [];

    public EtcdClusterStatus? Etcd { get; set; }

    public DateTimeOffset? SoonestCertificateExpiry { get; set; }

    /// <summary>The keys as published; null until one is rotated.</summary>
    public KeysStatus? Keys { get; set; }

    /// <summary>The rotation that is under way, or the last one.</summary>
    public KeyRotationStatus? Rotation { get; set; }

    /// <summary>When keys were rotated last, by the names of <c>cpctl certs rotate</c>; null until one is.</summary>
    public IReadOnlyDictionary<string, DateTimeOffset>? Rotated { get; set; }

    /// <summary>Null while none are configured.</summary>
    public BackupStatus? Backup { get; set; }

    /// <summary>Null while the spec has no updates.</summary>
    public UpdatesStatus? Updates { get; set; }
}

/// <summary>Revision of one node, as the operator last saw it.</summary>
public sealed record NodeRevision
{
    public string Name { get; set; } = "";

    public long? CurrentRevision { get; set; }

    public long? TargetRevision { get; set; }

    public bool Ready { get; set; }
}
