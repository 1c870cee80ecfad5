using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Kubernetes.Access;
using Cpctl.Api.Node;
using Cpctl.Etcd.Membership;

namespace Cpctl.Agent.ClusterApi;

/// <summary>
/// Orders the agent's API endpoints: a control-plane node's own API server, the local endpoint, then the cluster's endpoint. The endpoint
/// of a restored cluster that has taken over comes last, because until the old nodes have rejoined, the other endpoints may reach only
/// them.
/// </summary>
internal static class AgentAccess
{
    /// <param name="successor">Null when no cluster has taken over.</param>
    /// <exception cref="CpctlException">The agent's kubeconfig is missing or unusable.</exception>
    public static ClusterAccess Of(NodePaths paths, NodeIdentity node, Successor? successor)
    {
        var access = ClusterAccess.FromKubeconfig(paths.AgentKubeconfig);
        Uri[] all =
        [
            .. node.Role == NodeRole.ControlPlane ? access.Endpoints : [],
            new Uri($"https://127.0.0.1:{ComponentPorts.LocalEndpoint}"),
            .. access.Endpoints,
            new Uri($"https://{node.Endpoint}"),
            .. successor is null ? Array.Empty<Uri>() : [new Uri($"https://{successor.ApiEndpoint}")],
        ];
        return access.WithEndpoints([.. all.Distinct()]);
    }
}
