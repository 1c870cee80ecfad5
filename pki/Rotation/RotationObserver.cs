using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Kubernetes;
using Cpctl.Pki.Joining;
using Cpctl.Pki.Rotation.Hooks;
using Cpctl.Pki.Rotation.Keys;

namespace Cpctl.Pki.Rotation;

/// <summary>Finds out which keys every node accepts and uses.</summary>
/// <param name="client">A client with the operator's permissions.</param>
/// <param name="keysOf">The keys that a revision was made for; null for one from before any rotation.</param>
internal sealed class RotationObserver(IKubernetesClient client, Func<long, KeysStatus?> keysOf)
{
    /// <summary>
    /// Returns which keys each node accepts and uses. The nodes are listed without a cache after the signers Secret was read, so a node
    /// admitted later changes that Secret and makes the rotation step's write fail. A joining node that has an entry in the Secret but no
    /// object yet is included.
    /// </summary>
    internal async Task<IReadOnlyCollection<NodeTrustState>> NodesAsync(
        RotationContext context,
        RotatedKey rotated,
        IRotationHooks hooks,
        Secret secret,
        CancellationToken cancellationToken
    )
    {
        var nodes = (await client.ListAllAsync(ResourceTypes.ControlPlaneNodes, null, null, cancellationToken))
            .Where(node => node.Spec.Role == NodeRoles.ControlPlane)
            .ToList();
        var known = nodes.Select(node => node.Metadata.Name).ToHashSet(StringComparer.Ordinal);
        var joining = SealedSigners
            .VerifiedBoxes(secret, context.Signers)
            .Keys.Where(box => !known.Contains(box))
            .Select(box => new ControlPlaneNode { Metadata = new ObjectMeta { Name = box } });
        return
        [
            .. nodes.Concat(joining).Select(node => rotated.TrustOf(node, context.KeyRing, keysOf)),
            .. await hooks.OthersAsync(context, cancellationToken),
        ];
    }
}
