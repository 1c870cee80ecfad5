using System.Text.Json.Serialization;

namespace Cpctl.Api.Contract.Resources;

/// <summary>The state of the etcd cluster and its members, as the operator saw it in a linearizable read from etcd.</summary>
public sealed record EtcdClusterStatus
{
    /// <summary>The etcd cluster's id, as 16 hexadecimal digits.</summary>
    public string? ClusterId { get; set; }

    public long? Epoch { get; set; }

    public IReadOnlyList<EtcdMemberStatus> Members { get; set; } = [];

    public IReadOnlyList<EtcdAlarmStatus> Alarms { get; set; } = [];

    /// <summary>The pending change of etcd's membership and what it waits for; null if there is none.</summary>
    public string? Pending { get; set; }

    /// <summary>
    /// Unsupported changes that someone made with etcdctl, such as a member that belongs to no node. Until they are undone, cpctl restarts
    /// no healthy voting member.
    /// </summary>
    public IReadOnlyList<string> SetByHand { get; set; } = [];

    /// <summary>The latest consistency check of the etcd members' data; null before the first.</summary>
    public EtcdConsistencyCheckStatus? Comparison { get; set; }

    /// <summary>The latency of etcd's voting members; null before the first measurement.</summary>
    public EtcdLatencyStatus? Latency { get; set; }

    /// <summary>The forecast of when etcd's database will reach its quota; null unless that is expected within a day.</summary>
    public EtcdGrowthStatus? Growth { get; set; }
}

/// <summary>A forecast of when etcd will reach its quota, and its top writer. It is kept for ten minutes after growth ends.</summary>
public sealed record EtcdGrowthStatus
{
    /// <summary>When the database will reach its quota if it keeps growing at its recent rate.</summary>
    public DateTimeOffset? FullAt { get; set; }

    /// <summary>The field manager that wrote the most bytes in samples of recent etcd writes; empty before the first sample.</summary>
    public string Writer { get; set; } = "";

    /// <summary>The resource type that the top writer (the field manager with the most bytes) writes.</summary>
    public string Resource { get; set; } = "";

    /// <summary>The namespace that receives most of the top writer's writes; empty if they have no namespace.</summary>
    public string Namespace { get; set; } = "";
}

/// <summary>The latency of etcd's voting members. The operator updates this status every five minutes, and after large changes.</summary>
public sealed record EtcdLatencyStatus
{
    public DateTimeOffset? ObservedAt { get; set; }

    /// <summary>When etcd's leadership was last moved away from a slow member; null if it never was.</summary>
    public DateTimeOffset? LeaderMovedAt { get; set; }

    public IReadOnlyList<EtcdMemberLatency> Members { get; set; } = [];
}

public sealed record EtcdMemberLatency
{
    public string Name { get; set; } = "";

    /// <summary>The etcd member's id, as 16 hexadecimal digits.</summary>
    public string Id { get; set; } = "";

    /// <summary>The member's mean time to sync its write-ahead log.</summary>
    public int DiskMilliseconds { get; set; }

    /// <summary>The member's round-trip time to the nearest voters that form a quorum with it.</summary>
    public int NetworkMilliseconds { get; set; }

    /// <summary>The mean request delay from stalls of this member's process; 0 unless clearly above the least stalled member's.</summary>
    public int StallMilliseconds { get; set; }

    /// <summary>Whether the etcd member has been slow in consecutive measurements.</summary>
    public bool IsSlow { get; set; }

    /// <summary>The time that disk, network and stalls add to a write while this member is etcd's leader.</summary>
    [JsonIgnore]
    public int Milliseconds => DiskMilliseconds + NetworkMilliseconds + StallMilliseconds;
}

public sealed record EtcdMemberStatus
{
    public string Name { get; set; } = "";

    /// <summary>The etcd member's id, as 16 hexadecimal digits.</summary>
    public string Id { get; set; } = "";

    public IReadOnlyList<string> PeerURLs { get; set; } = [];

    public IReadOnlyList<string> ClientURLs { get; set; } = [];

    public bool IsLearner { get; set; }

    public bool IsLeader { get; set; }

    public bool Healthy { get; set; }
}

public sealed record EtcdAlarmStatus
{
    /// <summary>The alarm's type: NoSpace or Corrupt.</summary>
    public string Kind { get; set; } = "";

    /// <summary>The id of the member that raised the alarm, as 16 hexadecimal digits.</summary>
    public string? MemberId { get; set; }
}

public sealed record EtcdConsistencyCheckStatus
{
    public DateTimeOffset? CheckedAt { get; set; }

    /// <summary>The etcd revision up to which each member hashed its keys for the consistency check.</summary>
    public long? Revision { get; set; }

    /// <summary>
    /// The names of the etcd members whose data differs from the majority's, or could not be confirmed to match; empty when all match.
    /// </summary>
    public IReadOnlyList<string> Differing { get; set; } = [];

    /// <summary>The names of the etcd voters that responded and were compared. The comparison says nothing about other members.</summary>
    public IReadOnlyList<string> Compared { get; set; } = [];
}
