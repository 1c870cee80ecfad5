namespace Cpctl.Api.Contract.Resources;

/// <summary>
/// The operation that is allowed to disrupt a control-plane node now, and the operations that wait for permission. The operator copies this
/// status from the record in etcd that serializes such operations.
/// </summary>
public sealed record DisruptionGateStatus
{
    /// <summary>The operation that is allowed to disrupt a control-plane node now; null if none is.</summary>
    public DisruptionGateEntry? Holder { get; set; }

    public IReadOnlyList<DisruptionGateEntry> Waiting { get; set; } = [];
}

/// <summary>An operation that is allowed to disrupt a control-plane node, or waits for that permission.</summary>
public sealed record DisruptionGateEntry
{
    public string Node { get; set; } = "";

    /// <summary>The kind of disruptive operation, such as Reboot.</summary>
    public string Operation { get; set; } = "";

    /// <summary>The purpose of the disruption, such as "revision 5".</summary>
    public string Reason { get; set; } = "";

    public DateTimeOffset? Since { get; set; }

    /// <summary>When the permission to disrupt the node expires unless it is renewed; null for an operation that waits.</summary>
    public DateTimeOffset? ExpiresAt { get; set; }

    /// <summary>Why the operation waits; null for the operation that is allowed to proceed.</summary>
    public string? WaitsFor { get; set; }
}
