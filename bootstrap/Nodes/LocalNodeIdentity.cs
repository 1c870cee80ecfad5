using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Host;

namespace Cpctl.Bootstrap.Nodes;

/// <summary>Builds the identity with which this machine enters a cluster, including its runtime's socket and its resolv.conf.</summary>
public static class LocalNodeIdentity
{
    public static NodeIdentity Of(NodeNaming node, NodeRole role, Guid clusterId, string endpoint, NodePaths paths) =>
        new(node.Name, node.Ip, role, clusterId, endpoint, paths.OnNode(paths.RuntimeSocket))
        {
            SecondIp = node.SecondIp,
            ResolverFile = HostResolvConf.KubeletFile(paths),
        };
}
