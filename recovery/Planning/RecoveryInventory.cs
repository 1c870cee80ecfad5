using Cpctl.NodeLocal.Host;

namespace Cpctl.Recovery.Planning;

/// <summary>What remains of a lost cluster, as far as a command can see: its hosts and its backups.</summary>
/// <param name="Hosts">In the order in which they are preferred for a restore.</param>
/// <param name="Backups">The backups. Among copies with the same data, the first is preferred.</param>
public sealed record RecoveryInventory(IReadOnlyList<RecoveryHostState> Hosts, IReadOnlyList<BackupCandidate> Backups)
{
    /// <summary>Whether the cluster's API answers.</summary>
    public bool Serves { get; init; }

    /// <summary>The earlier point in time that the user asked for; null for the newest data.</summary>
    public string? At { get; init; }
}

/// <summary>The observed state of a reachable host. Unreachable hosts are not listed.</summary>
/// <param name="Name">The name that the host has as a node, and so as a member of etcd.</param>
public sealed record RecoveryHostState(string Name)
{
    /// <summary>Whether one of the cluster's etcd members runs on the host, or could start there.</summary>
    public bool MayRunEtcd { get; init; }

    /// <summary>Whether the host may receive a backup and its decryption keys, in order to restore it.</summary>
    public bool MayRestore { get; init; }

    /// <summary>
    /// Whether the host is a worker or has started to join. It is used for a restore only if no other host can be, and is reset first.
    /// </summary>
    public bool IsOccupied { get; init; }

    public bool IsRestoring { get; init; }

    /// <summary>Whether the user has chosen to recover from this host's etcd data.</summary>
    public bool IsAsked { get; init; }

    /// <summary>The host's etcd data; null if it has none, or was not examined.</summary>
    public SurvivingMember? Disk { get; init; }
}

/// <summary>The state of a surviving control-plane node's etcd data, from which the quorum could be recovered.</summary>
/// <param name="Term">The Raft term of the last entry in the node's log.</param>
/// <param name="Absent">The voting etcd members that this node can't reach.</param>
/// <param name="Objection">Why the node would refuse the recovery; null if it would not.</param>
/// <param name="IsResumed">Whether the node has an unfinished recovery.</param>
public sealed record SurvivingMember(ulong Term, ulong Index, IReadOnlyList<string> Absent, string? Objection, bool IsResumed)
{
    /// <summary>The epoch of the node's etcd data: a counter raised by every restore and recovery, as they reset Raft terms.</summary>
    public long Epoch { get; init; } = 1;

    /// <summary>Why the node's data can't be read; null if it can.</summary>
    public string? Damage { get; init; }

    /// <summary>The last write in the node's data; null if it is unknown.</summary>
    public LastEtcdWrite? LastWrite { get; init; }

    /// <summary>The other etcd voters that answer this node; null if they are unknown.</summary>
    public IReadOnlyList<string>? Present { get; init; }

    /// <summary>Whether the node refuses the recovery because it sees an etcd majority or a working cluster.</summary>
    public bool SeesQuorum { get; init; }

    /// <summary>Whether the node's member is a learner or was removed. It can't recover the cluster, but what it sees counts.</summary>
    public bool HasNoVote { get; init; }
}

/// <summary>A backup that could be restored: a bundle, or a point in time that a bundle and its segments reach.</summary>
/// <param name="Location">The argument for <c>cpctl restore</c>.</param>
/// <param name="At">The value for <c>--at</c>; null to restore only the bundle.</param>
public sealed record BackupCandidate(string Location, string? At, LastEtcdWrite? LastWrite)
{
    /// <summary>The host whose directory has the backup; null if any host can get it.</summary>
    public string? Host { get; init; }

    /// <summary>The Kubernetes version that a restore starts; null if the backup was not opened, or is of a kubeadm cluster.</summary>
    public string? Version { get; init; }

    /// <summary>The names and addresses of the backup's nodes; null whenever <see cref="Version"/> is null.</summary>
    public IReadOnlyList<NodeNaming>? Nodes { get; init; }

    /// <summary>Warnings of a failed change and of unfinished deletions in the backup; null if it was not opened.</summary>
    public IReadOnlyList<string>? Warnings { get; init; }

    /// <summary>Whether the user asked for this backup by name.</summary>
    public bool IsAsked { get; init; }

    /// <summary>Why the backup can't be restored; null if no problem is known.</summary>
    public string? Damage { get; init; }

    /// <summary>
    /// A problem that the user must resolve before this backup is restored. If this backup is the newest, the recovery is refused rather
    /// than run from older data.
    /// </summary>
    public string? Objection { get; init; }
}

/// <summary>The last write in a member's etcd data or in a backup. Each value is null if it is unknown.</summary>
/// <param name="History">etcd's cluster id, which every restore and recovery changes. Only revisions with one id are comparable.</param>
public sealed record LastEtcdWrite(DateTimeOffset? Time, string? History = null, long? Revision = null);
