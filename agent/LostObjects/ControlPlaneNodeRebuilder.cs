using Cpctl.Agent.State;
using Cpctl.Api.Contract.Resources;
using Cpctl.Etcd.Observation;
using Cpctl.KubeClient;
using Cpctl.NodeLocal;
using Cpctl.Pki.Joining;
using Cpctl.Pki.Sealing;

namespace Cpctl.Agent.LostObjects;

/// <summary>
/// Rebuilds this node's ControlPlaneNode after it was deleted, alone or with its CRD. Only the node's own disk records its target revision.
/// The object is rebuilt only while the node is an etcd voter, because a deliberate removal deletes the etcd member first.
/// </summary>
/// <param name="observe">Reads etcd's member list through a quorum.</param>
public sealed class ControlPlaneNodeRebuilder(NodePaths paths, NodeIdentity node, Func<CancellationToken, Task<ClusterView>> observe)
{
    public string Name => node.Name;

    /// <summary>
    /// Returns this node's ControlPlaneNode, rebuilt from disk, for the caller to create; null when it exists or must not be recreated.
    /// </summary>
    /// <exception cref="KubernetesApiException">The API server rejected a read.</exception>
    /// <exception cref="KubernetesTransportException">No API server answers.</exception>
    /// <exception cref="InvalidDataException">The agent's state, or an evicted node's entry, cannot be read.</exception>
    public async Task<ControlPlaneNode?> LostAsync(IKubernetesClient client, CancellationToken cancellationToken)
    {
        if (
            await client.TryGetAsync(ResourceTypes.ControlPlaneNodes, null, node.Name, cancellationToken) is not null
            || StoredNodeStateReader.SpecOf(paths, node) is not { } spec
            || await IsEvictedAsync(client, cancellationToken)
            || await observe(cancellationToken) is not { IsLinearizable: true } members
            || !members.Members.Any(member => member.IsVoter && member.Info.Name == node.Name)
        )
        {
            return null;
        }

        return new ControlPlaneNode
        {
            Metadata = new ObjectMeta { Name = node.Name },
            Spec = spec,
        };
    }

    /// <summary>
    /// Whether this node was evicted from the cluster. Matches by its public key, because another machine may have joined under its name.
    /// </summary>
    private async Task<bool> IsEvictedAsync(IKubernetesClient client, CancellationToken cancellationToken)
    {
        using var key = SealingKey.LoadOrCreate(paths);
        return (await new EvictedNodes(client).ListAsync(cancellationToken)).Any(evicted => evicted.Sealing == key.PublicKey.Fingerprint);
    }
}
