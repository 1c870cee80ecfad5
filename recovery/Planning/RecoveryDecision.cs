using Cpctl.Api.Contract;

namespace Cpctl.Recovery.Planning;

/// <summary>The result of comparing all options for recovering a cluster.</summary>
/// <param name="Chosen">The usable option that loses the least data; null if none is usable.</param>
/// <param name="Rejected">All other options, newest data first.</param>
public sealed record RecoveryDecision(RecoveryOption? Chosen, IReadOnlyList<RejectedRecoveryOption> Rejected)
{
    /// <summary>The hosts to reset before the recovery: their etcd could form a second cluster, or the restore needs them empty.</summary>
    public IReadOnlyList<string> Stopped { get; init; } = [];

    /// <summary>Why no recovery may run now; null if the chosen option may run.</summary>
    public CpctlException? Refusal { get; init; }
}

/// <summary>
/// One way to recover a cluster. With <c>Disk</c>, it recovers the quorum from a surviving member's etcd data; with <c>Backup</c>, it
/// restores that backup. With neither, the cluster is left running as it is.
/// </summary>
/// <param name="Host">The host that recovers or restores; null if none can.</param>
/// <param name="Time">The time of the last write that this option keeps; null if it is unknown.</param>
public sealed record RecoveryOption(string? Host, SurvivingMember? Disk, BackupCandidate? Backup, DateTimeOffset? Time);

/// <param name="Why">Why the option was rejected, apart from its age; null if age is the only reason.</param>
/// <param name="IsNewer">Whether the option is known to keep writes that the chosen one loses.</param>
public sealed record RejectedRecoveryOption(RecoveryOption RecoveryOption, string? Why, bool IsNewer);
