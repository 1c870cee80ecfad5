using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.Pki.Joining;
using Cpctl.Pki.Rotation.Hooks;
using Cpctl.Pki.Rotation.Keys;

namespace Cpctl.Pki.Rotation;

/// <summary>Finds out which of a rotation's old and new keys each node accepts and uses.</summary>
/// <param name="client">A client with the operator's permissions.</param>
/// <param name="keysOf">Looks up the keys in a revision by its number; null if the revision predates all rotations.</param>
internal sealed class RotationObserver(IKubernetesClient client, Func<long, ClusterKeysStatus?> keysOf)
{
    /// <summary>
    /// Returns which keys each node accepts and uses, including joining nodes that have received the keys but have no ControlPlaneNode yet.
    /// No node can be missed: nodes are listed uncached after the Secret with the keys was read. A later join changes that Secret, so the
    /// rotation's next write to it fails with a conflict.
    /// </summary>
    internal async Task<IReadOnlyCollection<NodeTrustState>> NodesAsync(
        RotationContext context,
        KeyRotationStrategy rotated,
        IRotationHooks hooks,
        Secret secret,
        CancellationToken cancellationToken
    )
    {
        var nodes = (await client.ListAllAsync(ResourceTypes.ControlPlaneNodes, null, $"!{WellKnownNames.WorkerLabel}", cancellationToken))
            .Where(node => node.Spec.Role == NodeRoles.ControlPlane)
            .ToList();
        var known = nodes.Select(node => node.Metadata.Name).ToHashSet(StringComparer.Ordinal);
        var joining = SignersSecretStore
            .VerifiedBoxes(secret, context.Signers)
            .Keys.Where(box => !known.Contains(box))
            .Select(box => new ControlPlaneNode { Metadata = new ObjectMeta { Name = box } })
            .Select(node => rotated.TrustOf(node, context.KeyRing, keysOf))
            .Select(one => one with { Name = $"{one.Name} (if it is gone, run `cpctl node remove {one.Name}`)" });
        return
        [
            .. nodes.Select(node => rotated.TrustOf(node, context.KeyRing, keysOf)),
            .. joining,
            .. await hooks.OthersAsync(context, cancellationToken),
        ];
    }
}
