using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Kubernetes.Access;
using Cpctl.Api.Node;

namespace Cpctl.Cli.Operator;

/// <summary>How an operator reaches the API.</summary>
internal static class OperatorAccess
{
    /// <summary>
    /// Tries this node's API server, then any ready server through the local endpoint, then the shared endpoint, so that the operator keeps
    /// working when one API server is down.
    /// </summary>
    public static ClusterAccess Of(NodePaths paths, NodeIdentity identity)
    {
        var access = ClusterAccess.FromKubeconfig(paths.OperatorKubeconfig);
        return access.WithEndpoints([
            .. access.Endpoints,
            new Uri($"https://127.0.0.1:{ComponentPorts.LocalEndpoint}"),
            new Uri($"https://{identity.Endpoint}"),
        ]);
    }
}
