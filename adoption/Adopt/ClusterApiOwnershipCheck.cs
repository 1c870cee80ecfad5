using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;

namespace Cpctl.Adoption.Adopt;

/// <summary>Refuses to adopt a Cluster API cluster: Cluster API would replace machines that no longer run kubeadm's setup. Pure.</summary>
internal static class ClusterApiOwnershipCheck
{
    private const string Prefix = "cluster.x-k8s.io/";

    /// <summary>Cluster API's machine controller writes this annotation at every reconcile, unless the Cluster is paused.</summary>
    private const string Machine = $"{Prefix}machine";

    public static IEnumerable<string> Refusals(IEnumerable<KubeNode> nodes) =>
        from node in nodes
        where Annotation(node, Machine) is not null
        group node.Metadata.Name! by (
            Name: Annotation(node, $"{Prefix}cluster-name") ?? "NAME",
            Namespace: Annotation(node, $"{Prefix}cluster-namespace") ?? "NAMESPACE"
        ) into owned
        select $"Cluster API owns {NameList.Of(owned)}, and would replace adopted machines. In its management cluster, run "
            + $"`kubectl -n {owned.Key.Namespace} patch clusters.cluster.x-k8s.io {owned.Key.Name} --type merge "
            + "-p '{\"spec\":{\"paused\":true}}'`, "
            + $"and then in this cluster `kubectl annotate nodes --all {Machine}-`. "
            + "Never resume or delete that Cluster, its Machines or their namespace: Cluster API would destroy the machines";

    private static string? Annotation(KubeNode node, string name) => node.Metadata.Annotations?.GetValueOrDefault(name);
}
