namespace Cpctl.Etcd.Membership;

/// <summary>A control-plane node's request to join or leave the etcd cluster, read from its ControlPlaneNode.</summary>
/// <param name="NodeName">The node, and the name its member will have.</param>
/// <param name="PeerUrl">https://ip:2380 of its member.</param>
/// <param name="WantsToJoin">The node's agent is ready to start etcd as soon as the node is added to etcd's member list.</param>
/// <param name="WantsToLeave">cpctl reset or cpctl node remove requested the node's removal.</param>
/// <param name="MemberId">The id of the etcd member whose data is on the node; null if there is no data.</param>
public sealed record JoinOrLeaveRequest(string NodeName, string PeerUrl, bool WantsToJoin, bool WantsToLeave, ulong? MemberId)
{
    /// <summary>The size of the member's data on disk, as its agent reports it; null when not reported.</summary>
    public long? ReceivedBytes { get; init; }

    /// <summary>The node should leave, but its agent has not yet reported that the API server which uses this member has stopped.</summary>
    public bool StillServes { get; init; }

    /// <summary>
    /// Whether the node reports a new IP address that the operator has not accepted, because the old one may still be in use.
    /// </summary>
    public bool HasUnconfirmedAddress { get; init; }
}
