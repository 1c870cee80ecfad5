using Cpctl.Api.Contract.Resources;
using Cpctl.Etcd.Consistency;
using Cpctl.Etcd.Membership;

namespace Cpctl.Agent.Planning;

/// <summary>The state of this node's etcd member, from its files and from the cluster.</summary>
internal sealed record ObservedEtcdMember
{
    /// <summary>Whether membership.json exists, which records this node's etcd member and cluster ids.</summary>
    public bool HasIdentity { get; init; }

    /// <summary>Whether membership.json records that this etcd member has started before.</summary>
    public bool HasStarted { get; init; }

    /// <summary>Whether membership.json tells etcd to skip the startup check that compares its data with its peers' data.</summary>
    public bool SkipsContentCheck { get; init; }

    /// <summary>Whether etcd's data directory holds a raft log.</summary>
    public bool HasData { get; init; }

    /// <summary>The etcd release that the database was written for; null if there is no database or it can't be read.</summary>
    public ReleaseVersion? WrittenFor { get; init; }

    public EtcdMemberListState State { get; init; }

    /// <summary>The membership change that the operator reports as pending, and what it waits for; null if there is none.</summary>
    public string? Pending { get; init; }

    /// <summary>Whether the members in membership.json differ from the live list, so that etcd would refuse a first start.</summary>
    public bool IdentityIsStale { get; init; }

    /// <summary>Why etcd or cpctl's launcher for it last refused to start with the data, since membership.json was written.</summary>
    public EtcdStartRefusal Refusal { get; init; }

    /// <summary>The log line in which etcd reported damaged data.</summary>
    public string? Damage { get; init; }

    /// <summary>The result of comparing this member's data with the majority's, after etcd exited over inconsistent data.</summary>
    public CorruptionDiagnosis? Content { get; init; }

    /// <summary>
    /// The members' data differs and no majority agrees. Archiving any member's data could discard the only correct copy.
    /// </summary>
    public bool HasNoMajority { get; init; }

    /// <summary>The member answers and, as a voter, serves reads through a quorum.</summary>
    public PodHealth Health { get; init; } = PodHealth.Bad("not asked");

    public bool IsLeader { get; init; }

    /// <summary>Whether another etcd voter exists that could become the leader.</summary>
    public bool HasOtherVoters { get; init; }

    /// <summary>The client URLs of the other healthy voters, leader first. These are the candidates for a failover.</summary>
    public IReadOnlyList<string> Backends { get; init; } = [];

    public bool IsHealthyVoter => Health.IsHealthy && State == EtcdMemberListState.Voter;

    /// <summary>Whether this member is the only healthy etcd voter, so that the API server can't fail over when it stops.</summary>
    public bool ServesAlone => IsHealthyVoter && Backends.Count == 0;

    /// <summary>Whether this etcd member may stop now without endangering the quorum.</summary>
    public GateDecision Gate { get; init; } = GateDecision.Refuse("not asked");

    /// <summary>The temporary quota with which this member must restart now: 0 for the spec's quota, null if no restart is due.</summary>
    public long? RestartWithRoom { get; init; }

    /// <summary>Whether a NOSPACE alarm is raised.</summary>
    public bool IsFull { get; init; }

    /// <summary>Whether the temporary etcd member of a first install is etcd's leader.</summary>
    public bool BootstrapMemberLeads { get; init; }

    /// <summary>A quorum confirms that the temporary member of a first install has been removed.</summary>
    public bool BootstrapMemberIsGone { get; init; }
}

/// <summary>Why etcd or its launcher (cpctl's wrapper around etcd) refused to start with the data directory.</summary>
internal enum EtcdStartRefusal
{
    None,

    /// <summary>The data belongs to another cluster or member, or to another epoch (each restore or recovery starts one).</summary>
    ForeignData,

    /// <summary>The member has run before and its data is absent or damaged: it must not run again under this id.</summary>
    LostData,

    /// <summary>etcd exited before serving because its WAL or database is damaged. It would do so at every start.</summary>
    DamagedData,

    /// <summary>etcd exited before serving because its data differs from a peer's. Either of the two may be wrong.</summary>
    InconsistentData,
}

/// <summary>The state of this node's etcd member in the cluster's member list.</summary>
internal enum EtcdMemberListState
{
    /// <summary>The member's state is unknown, because no quorum answers.</summary>
    Unknown,

    /// <summary>A quorum confirms that the member list has neither this node's member id nor its peer URL.</summary>
    NotListed,

    /// <summary>This node's peer URL is listed for a member that has never started, so this node may start it.</summary>
    Invited,

    /// <summary>This node's peer URL belongs to a member that has already started, but this node lacks that member's id.</summary>
    Foreign,

    /// <summary>
    /// membership.json is missing, but the etcd data directory records a member id, and no quorum says that this member was removed.
    /// </summary>
    Remembered,

    /// <summary>The member list has this node's member as a learner, without a vote yet.</summary>
    Learner,

    /// <summary>The member list has this node's member as a voter.</summary>
    Voter,
}
