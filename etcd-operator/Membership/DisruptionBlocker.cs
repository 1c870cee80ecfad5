namespace Cpctl.Etcd.Membership;

/// <summary>Why the disruption of an etcd member is refused. The names are values of a metric label and must not change.</summary>
public enum DisruptionBlocker
{
    /// <summary>No safety rule forbids taking the etcd member down.</summary>
    None,

    /// <summary>The disruption is refused for a reason that no other value of this enum names.</summary>
    Other,

    /// <summary>Too few etcd voters answer to form a quorum.</summary>
    NoQuorum,

    /// <summary>Another voter is down or does not serve.</summary>
    UnhealthyVoter,

    /// <summary>etcd has no leader, because an election is in progress.</summary>
    NoLeader,

    /// <summary>Another etcd voter lags behind and must catch up first.</summary>
    VoterBehind,

    /// <summary>An etcd learner must be promoted first.</summary>
    LearnerPending,

    /// <summary>etcd has raised an alarm.</summary>
    AlarmRaised,

    /// <summary>
    /// The members' content differs. A restarted member compares itself with its peers and does not start while one differs.
    /// </summary>
    ContentDiffers,

    /// <summary>etcd has manual changes that cpctl does not support, so the effect of a restart is unknown.</summary>
    SetByHand,

    /// <summary>There are too few voters to keep a quorum while one is down.</summary>
    NoVoterToSpare,

    /// <summary>An etcd downgrade is pending: the members have not yet converted their data for the older release.</summary>
    DowngradePending,

    /// <summary>Another operation is disrupting a control-plane node, or is ahead in the queue for that.</summary>
    GrantHeld,
}
