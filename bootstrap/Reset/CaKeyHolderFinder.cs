using Cpctl.Api.Contract.Resources;
using Cpctl.Pki.Signers;

namespace Cpctl.Bootstrap.Reset;

/// <summary>Finds another node with the cluster's CA and signing keys, so that a reset may delete this node's copy. No I/O.</summary>
internal static class CaKeyHolderFinder
{
    /// <summary>The maximum heartbeat age at which another node still counts as holding the cluster's keys.</summary>
    private static readonly TimeSpan MaxHeartbeatAge = TimeSpan.FromMinutes(2);

    /// <summary>
    /// Returns the name of another node whose copy of the cluster's CAs and keys is at least as new as this node's; null if there is none.
    /// That node must also be a healthy etcd voter with a recent heartbeat.
    /// </summary>
    /// <param name="own">This node's copy of the cluster's CAs and keys.</param>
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
    /// Whether another node reports that it holds the same CAs and keys as this node, or newer ones. False if it reports nothing, because
    /// it may have lost them.
    /// </summary>
    private static bool Holds(NodeSigningKeysStatus? there, SignerSet own) =>
        there is { Problem: null, Generation: { } generation }
        && (generation > own.Generation || (generation == own.Generation && there.Authority == own.Cluster.Active.Fingerprint));
}
