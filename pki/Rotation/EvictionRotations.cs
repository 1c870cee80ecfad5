using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Kubernetes.Runtime;
using Cpctl.Pki.Joining;

namespace Cpctl.Pki.Rotation;

/// <summary>Determines the rotations needed after a node's eviction, because the node's keys may be compromised.</summary>
public static class EvictionRotations
{
    /// <summary>
    /// The rotations by urgency: the cluster CA grants full API access, then come the etcd and front-proxy CAs, and then the token and
    /// encryption keys.
    /// </summary>
    public static IReadOnlyList<string> Order { get; } =
    [RotationName.Cluster, RotationName.Etcd, RotationName.FrontProxy, RotationName.ServiceAccount, RotationName.Encryption];

    /// <summary>
    /// The key rotations that the eviction of a node with this role requires. A control-plane node holds every key. A worker holds only
    /// certificates of the cluster CA, which only its rotation revokes.
    /// </summary>
    public static IReadOnlyList<string> Of(string role) => role == NodeRoles.Worker ? [RotationName.Cluster] : Order;

    /// <summary>
    /// The key rotations that a node's eviction still requires, given the last completed rotation. A rotation that began before the
    /// eviction does not count: the node got its key.
    /// </summary>
    internal static IReadOnlyList<string> Left(EvictedNode node, KeyRotationStatus? last) =>
        last is { Step: RotationSteps.Complete, CompletedAt: not null } && BeganAfter(node, last)
            ? [.. node.Unrotated.Where(name => name != last.Name)]
            : node.Unrotated;

    private static bool BeganAfter(EvictedNode node, KeyRotationStatus rotation) =>
        node.Generation is { } generation ? rotation.Generation >= generation : rotation.StartedAt >= node.EvictedAt;

    /// <summary>
    /// The rotations that evictions require, in order. Skips nodes whose removal is unfinished, because they would get the new keys.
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
