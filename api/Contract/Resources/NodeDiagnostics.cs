namespace Cpctl.Api.Contract.Resources;

/// <summary>How old the facts in a node's status are, and what keeps failing in its agent.</summary>
public sealed record NodeDiagnostics
{
    /// <summary>
    /// The time of the heartbeat that carried these diagnostics. If the node's last heartbeat differs, an agent of an earlier release has
    /// reported since.
    /// </summary>
    public DateTimeOffset? ReportedAt { get; set; }

    /// <summary>When the agent last observed the node; null if it has not since it started.</summary>
    public DateTimeOffset? ObservedAt { get; set; }

    public IReadOnlyList<FailureStatus> Failures { get; set; } = [];
}
