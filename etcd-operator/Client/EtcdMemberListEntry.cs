namespace Cpctl.Etcd.Client;

/// <summary>One entry of etcd's member list.</summary>
/// <param name="Id">The member's random id. A member that is removed and added again gets a new id.</param>
/// <param name="Name">Empty until the member has started for the first time.</param>
/// <param name="PeerUrls">The URLs at which other members reach this one.</param>
/// <param name="ClientUrls">Empty until the member has started for the first time.</param>
/// <param name="IsLearner">The member replicates the log but does not vote.</param>
public sealed record EtcdMemberListEntry(
    ulong Id,
    string Name,
    IReadOnlyList<string> PeerUrls,
    IReadOnlyList<string> ClientUrls,
    bool IsLearner
)
{
    public bool HasStarted => Name.Length > 0;

    /// <summary>The member's HTTPS client URL; null until the member has started.</summary>
    public string? ClientUrl => ClientUrls.FirstOrDefault(u => u.StartsWith("https://", StringComparison.OrdinalIgnoreCase));

    /// <summary>The member's name for messages, or its id when it has no name yet.</summary>
    public string Display => HasStarted ? Name : $"unstarted member {MemberId.ToText(Id)}";

    public bool HasPeerUrl(string peerUrl) => PeerUrls.Contains(peerUrl, StringComparer.OrdinalIgnoreCase);
}

/// <summary>A cluster's members as one member reported them.</summary>
public sealed record MemberList(ulong ClusterId, IReadOnlyList<EtcdMemberListEntry> Members);
