namespace Cpctl.Api.Contract.Resources;

/// <summary>What a node's agent reports.</summary>
public sealed record ControlPlaneNodeStatus
{
    public long? CurrentRevision { get; set; }

    public long? LastGoodRevision { get; set; }

    public long? FailedRevision { get; set; }

    /// <summary>The highest revision the node was ever told to run, from its disk: that number is never given again.</summary>
    public long? HighestRevision { get; set; }

    /// <summary>Why FailedRevision was given up: exit code and last log lines.</summary>
    public string? FailureReason { get; set; }

    /// <summary>The image that could not be pulled, if that was the cause.</summary>
    public string? MissingImage { get; set; }

    public string? Phase { get; set; }

    public IReadOnlyList<ComponentStatus> Components { get; set; } = [];

    public EtcdNodeStatus? Etcd { get; set; }

    public IReadOnlyList<CertificateStatus> Certificates { get; set; } = [];

    /// <summary>Files in the kubelet's directory that it runs and that should not be there.</summary>
    public IReadOnlyList<string> StrayManifests { get; set; } = [];

    /// <summary>The keys that the node has taken up and issues with; null while none was ever rotated.</summary>
    public KeysStatus? Keys { get; set; }

    /// <summary>Null of workers, and of agents that do not tell.</summary>
    public NodeSignersStatus? Signers { get; set; }

    /// <summary>The KMS plugins that the node's API server needs, or is to need.</summary>
    public IReadOnlyList<KmsPluginStatus> KmsPlugins { get; set; } = [];

    /// <summary>The cluster's endpoint and, during a move, the requested one.</summary>
    public IReadOnlyList<EndpointStatus> Endpoints { get; set; } = [];

    /// <summary>Id of the <see cref="RestartRequest"/> that was carried out last.</summary>
    public string? Restarted { get; set; }

    /// <summary>The spec's registerNode that was carried out last: the machine has lived after its Node was deleted.</summary>
    public string? RegisteredNode { get; set; }

    /// <summary>Id of the <see cref="CertificateRenewal"/> that was carried out last.</summary>
    public string? RenewedCertificates { get; set; }

    /// <summary>Tells which spec.poolKubelet the node's kubelet runs with; null for none, and while the node changes.</summary>
    public string? PoolKubeletId { get; set; }

    /// <summary>Null while the kubelet has not been started by cpctl's unit.</summary>
    public KubeletStatus? Kubelet { get; set; }

    /// <summary>Null of agents that do not tell.</summary>
    public MachineStatus? Machine { get; set; }

    /// <summary>Why its container runtime does not use all of the registries' settings; null when it does, or does not tell.</summary>
    public string? RegistryProblem { get; set; }

    /// <summary>Null without spec.virtualIP, and of workers.</summary>
    public VirtualIPStatus? VirtualIP { get; set; }

    /// <summary>The address the node is reached by now, as its agent found it.</summary>
    public string? Address { get; set; }

    /// <summary>Null of workers, and while the agent has not asked.</summary>
    public OperatorStatus? Operator { get; set; }

    public string? AgentVersion { get; set; }

    /// <summary>The machine's version of control groups, 1 or 2; null when the agent does not report it.</summary>
    public int? CgroupVersion { get; set; }

    /// <summary>Null of workers, and of agents that do not tell.</summary>
    public CapabilitiesStatus? Capabilities { get; set; }

    public DateTimeOffset? LastHeartbeat { get; set; }
}

/// <summary>One component of a node.</summary>
public sealed record ComponentStatus
{
    public string Name { get; set; } = "";

    public long? Revision { get; set; }

    public bool Ready { get; set; }

    public int Restarts { get; set; }

    public string? Message { get; set; }
}

/// <summary>The program that a node's kubelet was started from.</summary>
public sealed record KubeletStatus
{
    /// <summary>As in v1.20.2; null when the program does not tell.</summary>
    public string? Version { get; set; }

    /// <summary>The image that it was taken from; null for the machine's own.</summary>
    public string? Image { get; set; }
}

/// <summary>A node's own etcd member.</summary>
public sealed record EtcdNodeStatus
{
    /// <summary>16 hexadecimal digits.</summary>
    public string? MemberId { get; set; }

    /// <summary>16 hexadecimal digits.</summary>
    public string? ClusterId { get; set; }

    public long? Epoch { get; set; }

    public bool? WantsToJoin { get; set; }

    public bool? WantsToLeave { get; set; }

    public string? PeerURL { get; set; }

    /// <summary>Bytes.</summary>
    public long? DbSize { get; set; }

    public long? RaftIndex { get; set; }

    /// <summary>
    /// Bytes of the database and of snapshots on their way, while the member has no vote or does not answer: they grow before it can say
    /// anything.
    /// </summary>
    public long? ReceivedBytes { get; set; }
}

/// <summary>The cluster's signers on a control-plane node's disk, as its agent finds them each time it reports.</summary>
public sealed record NodeSignersStatus
{
    /// <summary>How often a key was rotated; null when they are not usable.</summary>
    public long? Generation { get; set; }

    /// <summary>
    /// SHA-256 of the certificate that the cluster's authority signs with, in lower-case hexadecimal; null when they are not usable.
    /// </summary>
    public string? Authority { get; set; }

    /// <summary>Why they are not usable; null when they are.</summary>
    public string? Problem { get; set; }
}

/// <summary>Whether a node reaches the API at an endpoint.</summary>
public sealed record EndpointStatus
{
    /// <summary>host:port.</summary>
    public string Endpoint { get; set; } = "";

    /// <summary>Why no ready API server answers; null when one does.</summary>
    public string? Problem { get; set; }

    /// <summary>SHA-256 of the server's certificate, in lower-case hexadecimal; only of a requested endpoint.</summary>
    public string? Fingerprint { get; set; }
}

/// <summary>A KMS plugin as the node's agent hears from it.</summary>
public sealed record KmsPluginStatus
{
    public string Endpoint { get; set; } = "";

    /// <summary>The key of the KMS that it encrypts with now; null when it does not answer.</summary>
    public string? KeyId { get; set; }

    /// <summary>Why API servers can't use it; null when they can.</summary>
    public string? Problem { get; set; }
}

/// <summary>How a node stands to the virtual address.</summary>
public sealed record VirtualIPStatus
{
    /// <summary>The node has it.</summary>
    public bool Held { get; set; }

    /// <summary>Why the node can't take it or may lose it; null when nothing is in the way.</summary>
    public string? Problem { get; set; }
}

/// <summary>How the operator on a node stands, as the node's agent hears from it.</summary>
public sealed record OperatorStatus
{
    /// <summary>It runs the controllers.</summary>
    public bool Leads { get; set; }

    /// <summary>What keeps it from leading, or from doing its work while it leads; null when nothing does.</summary>
    public string? Problem { get; set; }
}
