using Cpctl.Api.Contract.Resources;

namespace Cpctl.Pki.Rotation;

/// <summary>Describes what a rotation of a CA or key would change, for <c>--dry-run</c>.</summary>
public static class RotationDryRun
{
    /// <param name="name">One of <see cref="RotationName"/>.</param>
    /// <param name="nodes">Every ControlPlaneNode, workers included.</param>
    /// <returns>Lines of text.</returns>
    public static IReadOnlyList<string> Of(string name, IReadOnlyCollection<ControlPlaneNode> nodes)
    {
        List<string> lines =
        [
            $"would rotate the {RotationName.Title(name)}: {Names(nodes, NodeRoles.ControlPlane)} accept a new one beside the old one, "
                + "then use it instead, then stop accepting the old one",
            $"  restarts, one node at a time: {Restarts(name)}",
        ];
        if (name == RotationName.Cluster && nodes.Any(node => node.Spec.Role == NodeRoles.Worker))
            lines.Add($"  certificates of workers are issued again, and their kubelets may restart: {Names(nodes, NodeRoles.Worker)}");

        if (ByHand(name) is { } byHand)
            lines.Add($"  what you must do: {byHand}");
        return lines;
    }

    private static string Names(IEnumerable<ControlPlaneNode> nodes, string role) =>
        string.Join(", ", nodes.Where(node => node.Spec.Role == role).Select(node => node.Metadata.Name).Order(StringComparer.Ordinal));

    private static string Restarts(string name) =>
        name switch
        {
            RotationName.Cluster =>
                "kube-apiserver, kube-controller-manager, kube-scheduler and kubelet, twice each; cpctl's kube-proxy and CoreDNS",
            RotationName.Etcd => "etcd and kube-apiserver, twice each",
            RotationName.FrontProxy => "kube-apiserver, twice",
            RotationName.ServiceAccount => "kube-apiserver three times, kube-controller-manager twice; cpctl's kube-proxy and CoreDNS",
            _ => "kube-apiserver, three times; every encrypted object is written again, unchanged",
        };

    private static string? ByHand(string name) =>
        name switch
        {
            RotationName.Cluster =>
                "replace copied kubeconfigs and join commands, which stop working; /etc/kubernetes/admin.conf on each node is renewed",
            RotationName.Etcd => "give your own etcd clients the new CA and a new certificate",
            RotationName.ServiceAccount =>
                "replace tokens that are used outside of the cluster, which stop working after spec.certificates.tokenRetirement; "
                    + "if that is less than a day, restart your pods that use the API, including the network plugin's",
            _ => null,
        };
}
