namespace Cpctl.Etcd.Client;

/// <summary>The timeouts of calls to an etcd member. Every call has a deadline, and the client retries none.</summary>
public sealed record EtcdTimeouts
{
    public static EtcdTimeouts Default { get; } = new();

    /// <summary>The time limit for the TCP connection and the TLS handshake together.</summary>
    public TimeSpan Connect { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>The time limit for the status, the member list and other reads. A healthy member answers in milliseconds.</summary>
    public TimeSpan Read { get; init; } = TimeSpan.FromSeconds(3);

    /// <summary>The time limit for writes and membership changes. etcd itself gives up after 5 s plus twice the election timeout.</summary>
    public TimeSpan Change { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>The time limit for defragmentation and hashing, which read the whole database at about 10 s per GiB.</summary>
    public TimeSpan WholeDatabase { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>
    /// How long a snapshot transfer may stall. The transfer has no overall deadline, because a database can be of any size.
    /// </summary>
    public TimeSpan Silence { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// Roughly how long a member's machine may not respond before the connection is closed; whole seconds, at least three. Calls that read
    /// the whole database also fail if the machine responds but the etcd process is frozen for that long.
    /// </summary>
    public TimeSpan Lost { get; init; } = TimeSpan.FromSeconds(15);
}
