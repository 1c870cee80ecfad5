namespace Cpctl.Etcd.Launch;

/// <summary>Exit codes of <c>cpctl etcd-launch</c> when it does not exec etcd. etcd itself uses 1 and 2.</summary>
public enum LaunchExitCode
{
    /// <summary>The command-line arguments are invalid.</summary>
    Usage = 64,

    /// <summary>membership.json, in which the agent names the etcd member to start as, is missing or unreadable.</summary>
    NoIdentity = 65,

    /// <summary>
    /// The data directory belongs to another cluster or member, or to another epoch (the count of restores and recoveries). The agent
    /// archives the directory, and the node joins etcd as a new member.
    /// </summary>
    ForeignData = 66,

    /// <summary>
    /// This member has run before and its data is absent, empty or truncated: it must not start with this id again. The agent archives the
    /// directory, and the node joins etcd as a new member.
    /// </summary>
    LostData = 67,

    /// <summary>The previous etcd process did not release its ports or its database in time. A retry may succeed.</summary>
    Busy = 68,

    /// <summary>etcd could not be executed.</summary>
    ExecFailed = 69,
}
