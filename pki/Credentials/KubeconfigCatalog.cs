using Cpctl.Api.Contract.Configuration;
using Cpctl.NodeLocal;
using Cpctl.Pki.Leaves;
using Cpctl.Pki.Signers;

namespace Cpctl.Pki.Credentials;

/// <summary>A node's kubeconfigs except admin.conf. They refer to certificate files, which clients reload by themselves.</summary>
internal static class KubeconfigCatalog
{
    /// <summary>The URL of the node's own API server. Local components use it, so its failure affects only this node.</summary>
    private static string LocalServer { get; } = $"https://127.0.0.1:{ComponentPorts.ApiServer}";

    /// <summary>
    /// The URL of the node's loopback proxy, which forwards to any ready API server. The kubelet uses it, because a node whose kubelet
    /// reaches no API server is considered dead.
    /// </summary>
    private static string LocalEndpoint { get; } = $"https://127.0.0.1:{ComponentPorts.LocalEndpoint}";

    internal static IEnumerable<(string Path, KubeconfigRenderer Content)> For(PkiSettings settings, NodeIdentity node, NodePaths paths)
    {
        var endpoint = $"https://{settings.Endpoint}";

        (string, KubeconfigRenderer) Of(string path, string user, string server, string directory, string name) =>
            (
                path,
                new KubeconfigRenderer
                {
                    ClusterName = settings.ClusterName,
                    Server = server,
                    User = user,
                    AuthorityFile = paths.OnNode(Path.Combine(paths.PkiDirectory, "ca.crt")),
                    CertificateFile = paths.OnNode(Path.Combine(directory, name + ".crt")),
                    KeyFile = paths.OnNode(Path.Combine(directory, name + ".key")),
                }
            );

        var isControlPlane = node.Role == NodeRole.ControlPlane;
        // The kubelet's flags select one of the next two kubeconfigs. Old revisions use the first, which bypasses the loopback proxy.
        yield return Of(paths.KubeletKubeconfig, $"system:node:{node.Name}", endpoint, paths.KubeletPkiDirectory, "kubelet-client");
        yield return Of(
            paths.LocalKubeletKubeconfig,
            $"system:node:{node.Name}",
            LocalEndpoint,
            paths.KubeletPkiDirectory,
            "kubelet-client"
        );
        yield return Of(
            paths.AgentKubeconfig,
            $"cpctl:agent:{node.Name}",
            isControlPlane ? LocalServer : endpoint,
            paths.PkiDirectory,
            "agent"
        );
        if (isControlPlane)
        {
            yield return Of(
                paths.ControllerManagerKubeconfig,
                LeafCatalog.ControllerManagerUser,
                LocalServer,
                paths.PkiDirectory,
                "controller-manager"
            );
            yield return Of(paths.SchedulerKubeconfig, LeafCatalog.SchedulerUser, LocalServer, paths.PkiDirectory, "scheduler");
            yield return Of(paths.OperatorKubeconfig, $"cpctl:operator:{node.Name}", LocalServer, paths.PkiDirectory, "operator");
        }
    }
}
