using Cpctl.Agent.Endpoint;
using Cpctl.Api.Contract.Configuration;
using Cpctl.KubeClient.Access;
using Cpctl.NodeLocal;

namespace Cpctl.Cli.Operator;

internal static class OperatorConnectionConfig
{
    /// <summary>
    /// Returns the operator's API credentials with the addresses to try, in order: this node's API server, the node-local proxy to any
    /// ready API server, and the cluster's endpoint. The operator thus keeps working when one API server is down.
    /// </summary>
    public static ClusterConnectionConfig Of(NodePaths paths, NodeIdentity identity)
    {
        var access = ClusterConnectionConfig.FromKubeconfig(paths.OperatorKubeconfig);
        return access.WithEndpoints([
            .. access.Endpoints,
            new Uri($"https://127.0.0.1:{ComponentPorts.LocalEndpoint}"),
            .. FirstNodeIsolation.Fallback(paths, identity),
        ]);
    }
}
