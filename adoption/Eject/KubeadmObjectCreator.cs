using System.Text.Json.Nodes;
using Cpctl.Adoption.Access;
using Cpctl.Adoption.Nodes;
using Cpctl.Adoption.Tasks;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.Kubeadm;
using Cpctl.KubeClient;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Host;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.Adoption.Eject;

/// <summary>Creates the API objects that kubeadm expects in a cluster that it manages. Safe to repeat.</summary>
internal static class KubeadmObjectCreator
{
    /// <summary>The binding that, from 1.29, authorizes kubeadm's admin.conf and its API servers' calls to kubelets.</summary>
    private const string Administrators = """
        apiVersion: rbac.authorization.k8s.io/v1
        kind: ClusterRoleBinding
        metadata: {name: "kubeadm:cluster-admins"}
        roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: cluster-admin}
        subjects: [{apiGroup: rbac.authorization.k8s.io, kind: Group, name: "kubeadm:cluster-admins"}]
        """;

    /// <summary>Creates the API objects that must exist before the first node switches to kubeadm's files.</summary>
    /// <param name="checks">The result of each node's check.</param>
    public static async Task PrepareAsync(
        ClusterAdminAccess cluster,
        IReadOnlyDictionary<string, NodeTaskResult> checks,
        CancellationToken cancellationToken
    )
    {
        var binding = Yaml.Read(Administrators)!.AsObject();
        var type = ResourceTypes.Any("rbac.authorization.k8s.io", "v1", "clusterrolebindings", false);
        if (await cluster.Api.TryGetAsync(type, null, $"{binding["metadata"]!["name"]}", cancellationToken) is null)
            await cluster.ApplyAsync(binding, cancellationToken);

        foreach (var (node, check) in checks.Where(one => one.Value.RuntimeSocket is not null))
        {
            var patch = MetadataPatch.Annotation("kubeadm.alpha.kubernetes.io/cri-socket", check.RuntimeSocket);
            await cluster.Api.MergePatchAsync(ResourceTypes.Nodes, null, node, patch, cancellationToken);
        }
    }

    /// <summary>
    /// Runs kubeadm to upload its configuration and create the roles for upgrades and joins. That works only on a node with kubeadm's
    /// files.
    /// </summary>
    public static async Task UploadAsync(NodeServices services, AdoptionRecord record, CancellationToken cancellationToken)
    {
        var (spec, node) = (record.ReadSpec(), KubeadmNode.Read(services.Paths, services.Host));
        var kubelet = RevisionRenderer
            .RenderWorker(spec, new ClusterRenderInputs(Guid.Empty, spec.ControlPlaneEndpoint!, spec.Images.Cpctl!))
            .Files.First(file => file.Path == new NodePaths().KubeletConfigFile);
        var own = KubeadmFileGenerator.Documents(
            record.Kubeadm!.Cluster,
            record.ControlPlane.First(member => member.Name == node.Name),
            $"unix://{node.RuntimeSocket ?? new NodePaths().RuntimeSocket}"
        );
        var file = Path.Combine(services.Paths.RunDirectory, "kubeadm.yaml");
        AtomicFile.Write(file, $"{own}---\n{KubeadmFileGenerator.KubeletConfiguration(kubelet.Text)}", FileModes.Secret);
        try
        {
            await KubeadmCli.RunAsync("init phase upload-config all", file, [], cancellationToken);
            await KubeadmCli.RunAsync("init phase bootstrap-token", file, ["--skip-token-print"], cancellationToken);
        }
        finally
        {
            File.Delete(file);
        }
    }
}
