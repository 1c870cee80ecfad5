namespace Cpctl.Etcd.Membership;

/// <summary>Why the disruption of an etcd member is refused. The names are values of a metric label and must not change.</summary>
public enum GateRule
{
    /// <summary>The gate allows the action.</summary>
    None,

    /// <summary>Any other reason.</summary>
    Other,

    /// <summary>No quorum answers.</summary>
    NoQuorum,

    /// <summary>Another voter is down or does not serve.</summary>
    UnhealthyVoter,

    /// <summary>An election is going on.</summary>
    NoLeader,

    /// <summary>Another voter has to catch up first.</summary>
    VoterBehind,

    /// <summary>A learner has to be promoted first.</summary>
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

    /// <summary>The members have yet to prepare their data for the older release.</summary>
    DowngradePending,

    /// <summary>Another operation is disrupting a control-plane node, or is ahead in the queue for that.</summary>
    GrantHeld,
}
