using Cpctl.Api.Contract.Resources;
using Cpctl.Pki.Signers;

namespace Cpctl.Bootstrap.Reset;

/// <summary>
/// Decides whether another node holds the cluster's CA and signing keys (the signers), so that this node's copy may go. Pure.
/// </summary>
internal static class SignerHolders
{
    /// <summary>The maximum heartbeat age at which another node still counts as holding the cluster's keys.</summary>
    private static readonly TimeSpan MaxHeartbeatAge = TimeSpan.FromMinutes(2);

    /// <summary>
    /// Returns another node that reports signers of the same or a newer generation, is a healthy etcd voter and has a recent heartbeat;
    /// null when there is none.
    /// </summary>
    /// <param name="own">This node's signers.</param>
    /// <param name="name">This node's name.</param>
    /// <param name="nodes">Every ControlPlaneNode.</param>
    /// <param name="members">The etcd members as the operator reports them.</param>
    public static string? FindOther(
        SignerSet own,
        string name,
        IReadOnlyCollection<ControlPlaneNode> nodes,
        IReadOnlyCollection<EtcdMemberStatus> members,
        DateTimeOffset now
    ) =>
        nodes
            .Where(node =>
                node.Metadata.Name != name
                && node.Spec is { Role: NodeRoles.ControlPlane, Leave: not true }
                && node.Status is { CurrentRevision: not null, LastHeartbeat: { } heard } status
                && now - heard < MaxHeartbeatAge
                && Holds(status.Signers, own)
                && members.Any(member => member.Name == node.Metadata.Name && member is { IsLearner: false, Healthy: true })
            )
            .Select(node => node.Metadata.Name)
            .Order(StringComparer.Ordinal)
            .FirstOrDefault();

    /// <summary>
    /// Whether a node's agent reports keys of a newer generation than this node's, or the same keys. A node that reports nothing may have
    /// lost them.
    /// </summary>
    private static bool Holds(NodeSignersStatus? there, SignerSet own) =>
        there is { Problem: null, Generation: { } generation }
        && (generation > own.Generation || (generation == own.Generation && there.Authority == own.Cluster.Active.Fingerprint));
}
