namespace Cpctl.Api.Contract.Resources;

/// <summary>Who may disrupt a control-plane node now, and who waits. The operator copies it from the gate's record in etcd.</summary>
public sealed record GateStatus
{
    /// <summary>The operation that holds the grant; null if none does.</summary>
    public GateEntry? Holder { get; set; }

    public IReadOnlyList<GateEntry> Waiting { get; set; } = [];
}

/// <summary>An operation that holds the grant or waits for it.</summary>
public sealed record GateEntry
{
    public string Node { get; set; } = "";

    /// <summary>The kind of operation, as in Reboot.</summary>
    public string Operation { get; set; } = "";

    /// <summary>What the node is disrupted for, as in "revision 5".</summary>
    public string Reason { get; set; } = "";

    public DateTimeOffset? Since { get; set; }

    /// <summary>When the grant expires unless it is renewed; null for an operation that waits.</summary>
    public DateTimeOffset? ExpiresAt { get; set; }

    /// <summary>Why the operation waits; null for the holder.</summary>
    public string? WaitsFor { get; set; }
}
