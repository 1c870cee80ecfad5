using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.Pki.Joining;

namespace Cpctl.Pki.Rotation.Hooks;

/// <summary>Reads which cluster CAs each worker trusts and uses, from its agent's reports.</summary>
internal sealed class WorkerTrustStateReader(
    IKubernetesClient client,
    Func<IReadOnlyList<KubeNode>> cachedKubeNodes,
    Func<IReadOnlyList<ControlPlaneNode>> cachedNodes
)
{
    /// <summary>
    /// Returns which cluster CAs each worker trusts and uses. Every worker with a ControlPlaneNode or a Node is included, even if its agent
    /// reports nothing. An evicted worker that has registered its Node again is ignored. The caches answer while they show a worker that
    /// holds up the step, because that can only delay the rotation. An answer that lets it advance always comes from the API.
    /// </summary>
    internal async Task<IReadOnlyList<NodeTrustState>> ReadAsync(RotationContext context, CancellationToken cancellationToken)
    {
        var cached = await StatesAsync(context, cachedKubeNodes(), cachedNodes(), cancellationToken);
        if (RotationPlanner.Stage(context.KeyRing, cached, []).Waiting is not null)
            return cached;

        var registered = await client.ListAllAsync(ResourceTypes.Nodes, null, null, cancellationToken);
        var objects = await client.ListAllAsync(ResourceTypes.ControlPlaneNodes, null, null, cancellationToken);
        return await StatesAsync(context, registered, objects, cancellationToken);
    }

    private async Task<IReadOnlyList<NodeTrustState>> StatesAsync(
        RotationContext context,
        IReadOnlyList<KubeNode> registered,
        IReadOnlyList<ControlPlaneNode> objects,
        CancellationToken cancellationToken
    )
    {
        var evicted = (await new EvictedNodes(client).ListAsync(cancellationToken))
            .Select(node => node.Name)
            .ToHashSet(StringComparer.Ordinal);
        var known = objects.Select(node => node.Metadata.Name).ToHashSet(StringComparer.Ordinal);
        var silent = registered
            .Where(node => !known.Contains(node.Metadata.Name) && !evicted.Contains(node.Metadata.Name!))
            .Select(node => new ControlPlaneNode { Metadata = new ObjectMeta { Name = node.Metadata.Name } });
        return
        [
            .. objects
                .Where(node => node.Spec.Role == NodeRoles.Worker)
                .Concat(silent)
                .Select(node => TrustStateReader.OfWorker(node, context.Rotation.Name, context.KeyRing)),
        ];
    }
}
