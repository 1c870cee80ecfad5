namespace Cpctl.Etcd.Client;

/// <summary>The status that one member reports about itself.</summary>
/// <param name="Version">Its server version, "3.5.30".</param>
/// <param name="DbSize">Size of the database file in bytes.</param>
/// <param name="DbSizeInUse">Bytes of the file that hold data; defragmentation reclaims the rest.</param>
/// <param name="Leader">The member id of etcd's leader; 0 if this member knows none.</param>
/// <param name="RaftIndex">The index of the last raft entry that the member knows to be committed.</param>
/// <param name="RaftAppliedIndex">The index of the last raft entry that the member has applied to its database.</param>
/// <param name="IsLearner">Whether the member is a non-voting learner.</param>
/// <param name="Revision">Its key-value revision.</param>
/// <param name="Errors">etcd's messages about alarms and a missing leader; empty when the member is healthy.</param>
public sealed record MemberStatus(
    ulong ClusterId,
    ulong MemberId,
    string Version,
    long DbSize,
    long DbSizeInUse,
    ulong Leader,
    ulong RaftTerm,
    ulong RaftIndex,
    ulong RaftAppliedIndex,
    bool IsLearner,
    long Revision,
    IReadOnlyList<string> Errors
)
{
    /// <summary>The member's storage version and downgrade target; null before etcd 3.6.</summary>
    public StorageVersionStatus? Storage { get; init; }

    public bool IsLeader => Leader != 0 && Leader == MemberId;

    /// <summary>Whether any member has raised the alarm NOSPACE.</summary>
    public bool IsFull => Errors.Any(error => error.Contains("NOSPACE", StringComparison.Ordinal));
}
