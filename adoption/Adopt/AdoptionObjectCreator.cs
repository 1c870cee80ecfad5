using Cpctl.Adoption.Access;
using Cpctl.Adoption.Nodes;
using Cpctl.Adoption.Tasks;
using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.Kubeadm;
using Cpctl.Cluster.OwnObjects;
using Cpctl.KubeClient;
using Cpctl.NodeLocal.Host;
using Cpctl.Pki.Rbac;
using Cpctl.Pki.Signers;
using Cpctl.StaticPods.Rendering;
using Cpctl.StaticPods.RevisionStorage;

namespace Cpctl.Adoption.Adopt;

/// <summary>Creates the objects that the first agent and operator of an adopted cluster need. Safe to repeat.</summary>
internal sealed class AdoptionObjectCreator(NodeServices services, ClusterAdminAccess cluster)
{
    public async Task EnsureAsync(AdoptionRecord record, CancellationToken cancellationToken)
    {
        var (spec, id) = (record.ReadSpec(), record.Origin!.ClusterId);
        await Task.WhenAll(
            CrdRbacManifests.For(ReleaseVersion.Parse(spec.Version)).Select(manifest => cluster.ApplyAsync(manifest, cancellationToken))
        );

        var signers = SignerSet.TryLoad(services.Paths)
            ?? NodeAdoptionCheck.Signers(KubeadmNode.Read(services.Paths, services.Host), id, services.Time);
        var facts = new ClusterRenderInputs(id, spec.ControlPlaneEndpoint!, spec.Images.Cpctl!)
        {
            PoolKubelets = (record.Pools?.AsEnumerable() ?? [])
                .Where(pool => record.ControlPlane.Any(member => member.Name == pool.Key))
                .OrderBy(pool => pool.Key, StringComparer.Ordinal)
                .ToDictionary(pool => pool.Key, pool => PoolKubelet.Read(pool.Value)!, StringComparer.Ordinal),
        };
        var revision = Revision.After(null, RevisionRenderer.Render(spec, facts));
        await EnsureAsync(ResourceTypes.Secrets, RevisionSecret.Of(revision, signers), cancellationToken);
        await EnsureAsync(
            ResourceTypes.ControlPlanes,
            new ControlPlane
            {
                Metadata = new ObjectMeta { Name = ControlPlane.OnlyName },
                Spec = spec,
            },
            cancellationToken
        );

        // A ControlPlaneNode is created for every etcd member now, because the operator blocks etcd restarts while a member has none.
        await Task.WhenAll(
            record.ControlPlane.Select(async member =>
            {
                var node = await InPoolAsync(member, record.Pools?.GetValueOrDefault(member.Name), cancellationToken);
                node.Spec.TargetRevision = revision.Number;
                foreach (var role in ClusterRbac.ForAgent(await EnsureAsync(ResourceTypes.ControlPlaneNodes, node, cancellationToken)))
                    await cluster.ApplyAsync(role, cancellationToken);
            })
        );
    }

    /// <summary>
    /// Creates the ControlPlaneNode of a worker that has a NodePool. If <c>cpctl join</c> created the object instead, the agent would drop
    /// the pool's settings until the pool's rollout reaches the worker.
    /// </summary>
    public async Task EnsureWorkerAsync(NodeTask task, CancellationToken cancellationToken)
    {
        if (task.PoolKubelet is null)
            return;

        var node = await InPoolAsync(task.Node, task.PoolKubelet, cancellationToken);
        node.Metadata.Labels = new Dictionary<string, string>(StringComparer.Ordinal) { [WellKnownNames.WorkerLabel] = "" };
        node.Spec.Role = NodeRoles.Worker;
        await EnsureAsync(ResourceTypes.ControlPlaneNodes, node, cancellationToken);
    }

    /// <summary>Creates a NodePool for the kubelet settings, if any, and returns a ControlPlaneNode with these settings.</summary>
    private async Task<ControlPlaneNode> InPoolAsync(NodeTaskTarget node, string? settings, CancellationToken cancellationToken)
    {
        var name = KubeletPools.NameOf(settings);
        if (PoolKubelet.Read(settings) is { } kubelet)
        {
            var pool = new NodePool
            {
                Metadata = new ObjectMeta { Name = name },
                Spec = new NodePoolSpec { Kubelet = kubelet.Settings },
            };
            await EnsureAsync(ResourceTypes.NodePools, pool, cancellationToken);
        }

        return new ControlPlaneNode
        {
            Metadata = new ObjectMeta { Name = node.Name },
            Spec = new ControlPlaneNodeSpec
            {
                Ip = node.Ip,
                Pool = name,
                PoolKubelet = settings,
            },
        };
    }

    private Task<T> EnsureAsync<T>(ResourceType<T> type, T wanted, CancellationToken cancellationToken)
        where T : class, IKubeObject =>
        cluster.RetryAsync(
            async () =>
            {
                await cluster.Api.TryCreateAsync(type, wanted, cancellationToken);
                return await cluster.Api.GetAsync(type, wanted.Metadata.Namespace, wanted.Metadata.Name!, cancellationToken);
            },
            cancellationToken
        );
}
