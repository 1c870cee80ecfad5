namespace Cpctl.Api.Contract.Resources;

/// <summary>Tells how recently a node's agent refreshed the node's status fields, and which of its activities keep failing.</summary>
public sealed record NodeDiagnostics
{
    /// <summary>
    /// The time of the heartbeat that carried these diagnostics. A different heartbeat time in the node's status means that the diagnostics
    /// are stale: an older agent version, which does not update them, has reported since.
    /// </summary>
    public DateTimeOffset? ReportedAt { get; set; }

    /// <summary>When the agent last inspected its node's state; null if it has not done so since the agent started.</summary>
    public DateTimeOffset? ObservedAt { get; set; }

    /// <summary>The observation times of the status fields that the agent refreshes in separate loops, such as certificates.</summary>
    public IReadOnlyList<StatusFieldFreshness> Facts { get; set; } = [];

    public IReadOnlyList<FailingActivityStatus> Failures { get; set; } = [];
}

public sealed record StatusFieldFreshness
{
    public const string Certificates = "certificates";
    public const string Endpoints = "endpoints";
    public const string Machine = "machine";
    public const string Operator = "operator";
    public const string UnreachableApiServers = "unreachableApiServers";
    public const string VirtualIP = "virtualIP";

    public string Name { get; set; } = "";

    /// <summary>When the agent last refreshed this status field, by the node's clock; null if it has not since it started.</summary>
    public DateTimeOffset? ObservedAt { get; set; }

    /// <summary>Whether the status field's refresh is overdue, so that its value must be treated as unknown.</summary>
    public bool IsOutdated { get; set; }
}
