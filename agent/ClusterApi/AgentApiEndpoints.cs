using Cpctl.Agent.Endpoint;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Etcd.Membership;
using Cpctl.KubeClient.Access;
using Cpctl.NodeLocal;

namespace Cpctl.Agent.ClusterApi;

/// <summary>
/// Lists the API endpoints in the order in which the agent tries them: the local API server (on a control-plane node), the node's loopback
/// proxy, then the cluster's endpoint. If a cluster restored from a backup has replaced this one, the restored cluster's endpoint comes
/// last, because the others may lead only to old nodes that have not joined the restored cluster yet.
/// </summary>
internal static class AgentApiEndpoints
{
    /// <param name="successor">The cluster, restored from a backup, that has replaced this one; null if there is none.</param>
    /// <exception cref="CpctlException">The agent's kubeconfig is missing or unusable.</exception>
    public static ClusterConnectionConfig Of(NodePaths paths, NodeIdentity node, ReplacementClusterInfo? successor)
    {
        var access = ClusterConnectionConfig.FromKubeconfig(paths.AgentKubeconfig);
        Uri[] all =
        [
            .. node.Role == NodeRole.ControlPlane ? access.Endpoints : [],
            new Uri($"https://127.0.0.1:{ComponentPorts.LocalEndpoint}"),
            .. access.Endpoints,
            .. FirstNodeIsolation.Fallback(paths, node),
            .. successor is null ? Array.Empty<Uri>() : [new Uri($"https://{successor.ApiEndpoint}")],
        ];
        return access.WithEndpoints([.. all.Distinct()]);
    }
}
