using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.Pki.Joining;
using Cpctl.Pki.Rotation;
using Cpctl.Pki.Signers;

namespace Cpctl.Cluster.Nodes;

/// <summary>
/// Shuts a possibly compromised node out of the cluster. It first records the node's identity and the keys to rotate, then revokes the
/// node's access to the cluster's CA and signing keys, and deletes the bootstrap tokens.
/// </summary>
internal sealed class CompromisedNodeEvictor(IKubernetesClient client, Func<SignerSet> signers, TimeProvider time)
{
    private readonly BootstrapTokenStore _tokens = new(client, time);

    /// <summary>
    /// Adds a possibly compromised node to the list of evicted nodes, revokes its access to the cluster's CA and signing keys, and deletes
    /// the bootstrap tokens. Idempotent: after an interruption at any point, the next call completes it.
    /// </summary>
    /// <returns>False when the eviction was already recorded.</returns>
    public async Task<bool> RecordAsync(ControlPlaneNode node, CancellationToken cancellationToken)
    {
        var name = node.Metadata.Name!;
        var known = (await new EvictedNodes(client).ListAsync(cancellationToken)).FirstOrDefault(other => other.Uid == node.Metadata.Uid);
        var evicted = known
            ?? new EvictedNode
            {
                Name = name,
                Uid = node.Metadata.Uid ?? "",
                Role = node.Spec.Role,
                EvictedAt = time.GetUtcNow(),
                Key = node.Metadata.Annotations?.GetValueOrDefault(WellKnownNames.IdentityAnnotation),
                Sealing =
                    node.Spec.Role == NodeRoles.ControlPlane
                        ? await new SignersSecretStore(client).RecipientAsync(name, cancellationToken)
                        : null,
                Unrotated = PostEvictionRotations.Of(node),
            };
        if (known is null)
            await new EvictedNodes(client).PutAsync(evicted, cancellationToken);

        var sealedSigners = new SignersSecretStore(client);
        await sealedSigners.RemoveAsync(name, signers(), cancellationToken);
        if (evicted.Generation is null || evicted.Tokens is null)
        {
            evicted = evicted with
            {
                Generation = evicted.Generation ?? await sealedSigners.GenerationAsync(cancellationToken) ?? signers().Generation,
                Tokens = evicted.Tokens ?? [.. (await _tokens.ListAsync(cancellationToken)).Select(token => token.Id)],
            };
            await new EvictedNodes(client).PutAsync(evicted, cancellationToken);
        }

        foreach (var token in evicted.Tokens)
            await _tokens.DeleteAsync(token, cancellationToken);

        return known is null;
    }

    public async Task<bool> IsEvictedAsync(string name, CancellationToken cancellationToken) =>
        (await new EvictedNodes(client).ListAsync(cancellationToken)).Any(node => node.Name == name);
}
