using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient.Runtime;
using Cpctl.Pki.Joining;

namespace Cpctl.Pki.Rotation;

/// <summary>Determines the rotations needed after a node's eviction, because the node's keys may be compromised.</summary>
public static class PostEvictionRotations
{
    /// <summary>
    /// The rotations, most urgent first: the cluster CA, because it grants full API access; the etcd and front-proxy CAs; the
    /// service-account and encryption keys.
    /// </summary>
    public static IReadOnlyList<string> Order { get; } =
    [RotationName.Cluster, RotationName.Etcd, RotationName.FrontProxy, RotationName.ServiceAccount, RotationName.Encryption];

    /// <summary>
    /// Returns the key rotations needed after evicting a compromised node of this role. A control-plane node knew every key, so all are
    /// rotated. For a worker only the cluster CA is rotated, which is the only way to revoke its certificates.
    /// </summary>
    public static IReadOnlyList<string> Of(string role) => role == NodeRoles.Worker ? [RotationName.Cluster] : Order;

    /// <summary>Returns the rotations needed after evicting this node. A demoted node may still have the control plane's keys.</summary>
    public static IReadOnlyList<string> Of(ControlPlaneNode node) =>
        node.Metadata.Annotations?.ContainsKey(WellKnownNames.RoleChangedAnnotation) == true ? Order : Of(node.Spec.Role);

    /// <summary>
    /// Returns the key rotations still needed after a node's eviction. The last completed rotation counts as done only if it began after
    /// the eviction; otherwise the evicted node received the new key too.
    /// </summary>
    internal static IReadOnlyList<string> Left(EvictedNode node, KeyRotationStatus? last) =>
        last is { Step: RotationStepNames.Complete, CompletedAt: not null } && BeganAfter(node, last)
            ? [.. node.Unrotated.Where(name => name != last.Name)]
            : node.Unrotated;

    private static bool BeganAfter(EvictedNode node, KeyRotationStatus rotation) =>
        node.Generation is { } generation ? rotation.Generation >= generation : rotation.StartedAt >= node.EvictedAt;

    /// <summary>
    /// Returns the key rotations that evicted nodes still make necessary, most urgent first. A node whose ControlPlaneNode still exists is
    /// skipped for now, because a rotation would hand it the new keys.
    /// </summary>
    /// <param name="evicted">The eviction records, from which completed rotations are removed.</param>
    /// <param name="nodes">Every ControlPlaneNode.</param>
    /// <param name="controlPlane">Its status has the last rotation.</param>
    internal static async Task<IReadOnlyList<string>> DueAsync(
        EvictedNodes evicted,
        Informer<ControlPlaneNode> nodes,
        ControlPlane controlPlane,
        CancellationToken cancellationToken
    )
    {
        var due = new List<string>();
        foreach (
            var node in (await evicted.ListAsync(cancellationToken)).Where(node => nodes.Get(null, node.Name)?.Metadata.Uid != node.Uid)
        )
        {
            var left = Left(node, controlPlane.Status?.Rotation);
            if (left.Count != node.Unrotated.Count)
                await evicted.PutAsync(node with { Unrotated = left }, cancellationToken);

            due.AddRange(left);
        }

        return [.. Order.Where(due.Contains)];
    }
}
