using Cpctl.Api.Contract.Resources;
using Cpctl.Etcd.Maintenance;
using Cpctl.Etcd.Membership;

namespace Cpctl.StaticPods.Agent.Planning;

/// <summary>What matters about this node's etcd member, from its files and from the members themselves.</summary>
internal sealed record EtcdFacts
{
    /// <summary>membership.json is there.</summary>
    public bool HasIdentity { get; init; }

    /// <summary>membership.json says that this member has run.</summary>
    public bool HasStarted { get; init; }

    /// <summary>membership.json says that etcd starts without comparing itself with its peers.</summary>
    public bool SkipsContentCheck { get; init; }

    /// <summary>The data directory holds a raft log.</summary>
    public bool HasData { get; init; }

    /// <summary>The release that the database is written for; null while there is none, or it cannot be read.</summary>
    public ReleaseVersion? WrittenFor { get; init; }

    public MemberState State { get; init; }

    /// <summary>Which change of the members the operator says it waits with, and for what; null when none.</summary>
    public string? Pending { get; init; }

    /// <summary>membership.json names other members than the list: a first start would be refused by etcd.</summary>
    public bool IdentityIsStale { get; init; }

    /// <summary>What the launcher said last, since membership.json was written.</summary>
    public EtcdRefusal Refusal { get; init; }

    /// <summary>etcd's own words when its data is damaged.</summary>
    public string? Damage { get; init; }

    /// <summary>Which side of the difference this member is on, when etcd ended because of one.</summary>
    public ContentVerdict? Content { get; init; }

    /// <summary>
    /// Members hold different keys and no majority holds the same: whose data is put aside now may be the only one that was right.
    /// </summary>
    public bool HasNoMajority { get; init; }

    /// <summary>The member answers and, as a voter, serves reads through a quorum.</summary>
    public PodHealth Health { get; init; } = PodHealth.Bad("not asked");

    public bool IsLeader { get; init; }

    /// <summary>Others could take leadership over.</summary>
    public bool HasOtherVoters { get; init; }

    /// <summary>Where other voters that are healthy serve clients, the leader first: who could stand in for this member.</summary>
    public IReadOnlyList<string> Backends { get; init; } = [];

    public bool IsHealthyVoter => Health.IsHealthy && State == MemberState.Voter;

    /// <summary>It serves, and nobody could stand in for it: requests wait from the moment it stops.</summary>
    public bool ServesAlone => IsHealthyVoter && Backends.Count == 0;

    /// <summary>Whether the member may go down now.</summary>
    public GateDecision Gate { get; init; } = GateDecision.Refuse("not asked");

    /// <summary>The temporary member of a first install is the leader.</summary>
    public bool BootstrapMemberLeads { get; init; }

    /// <summary>The temporary member of a first install is gone from the list of a quorum.</summary>
    public bool BootstrapMemberIsGone { get; init; }
}

/// <summary>Why etcd's launcher did not start etcd on the data it found.</summary>
internal enum EtcdRefusal
{
    None,

    /// <summary>The data belongs to another cluster, member or epoch.</summary>
    ForeignData,

    /// <summary>The member has run before and its data is absent or damaged: it must not run again under this id.</summary>
    LostData,

    /// <summary>etcd started and gave up before it served, for its log or database is damaged: it would do so at every start.</summary>
    DamagedData,

    /// <summary>etcd started and gave up before it served, for its content differs from a peer's: one of the two is wrong.</summary>
    InconsistentData,
}

/// <summary>How this node's etcd member stands in the cluster's own list.</summary>
internal enum MemberState
{
    /// <summary>No quorum answers: nothing may be concluded.</summary>
    Unknown,

    /// <summary>A quorum says that neither this node's identity nor its peer URL is in the list.</summary>
    NotListed,

    /// <summary>This node's peer URL is listed for a member that has never started: it is ours to start.</summary>
    Invited,

    /// <summary>This node's peer URL is listed for a member that has started and that this node knows nothing of.</summary>
    Foreign,

    /// <summary>membership.json is gone, but the data says which member it is, and nobody contradicts.</summary>
    Remembered,

    /// <summary>Listed under this node's identity, without a vote yet.</summary>
    Learner,

    /// <summary>Listed under this node's identity, with a vote.</summary>
    Voter,
}
