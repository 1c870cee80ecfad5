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
        var revision = Revision.After(
            null,
            RevisionRenderer.Render(spec, new ClusterRenderInputs(id, spec.ControlPlaneEndpoint!, spec.Images.Cpctl!))
        );
        await EnsureAsync(ResourceTypes.Secrets, RevisionSecret.Of(revision, signers));
        await EnsureAsync(
            ResourceTypes.ControlPlanes,
            new ControlPlane
            {
                Metadata = new ObjectMeta { Name = ControlPlane.OnlyName },
                Spec = spec,
            }
        );

        // A ControlPlaneNode is created for every etcd member now, because the operator blocks etcd restarts while a member has none.
        await Task.WhenAll(
            record.ControlPlane.Select(async member =>
            {
                var node = new ControlPlaneNode
                {
                    Metadata = new ObjectMeta { Name = member.Name },
                    Spec = new ControlPlaneNodeSpec { TargetRevision = revision.Number, Ip = member.Ip },
                };
                foreach (var role in ClusterRbac.ForAgent(await EnsureAsync(ResourceTypes.ControlPlaneNodes, node)))
                    await cluster.ApplyAsync(role, cancellationToken);
            })
        );

        Task<T> EnsureAsync<T>(ResourceType<T> type, T wanted)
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
}
