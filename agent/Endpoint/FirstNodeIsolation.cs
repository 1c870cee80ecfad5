using Cpctl.NodeLocal;

namespace Cpctl.Agent.Endpoint;

/// <summary>
/// Keeps a cluster's first node away from other API servers while it is installed. The cluster has no others yet, and in a restore the
/// endpoint may still lead to the old cluster, which accepts the same certificates.
/// </summary>
public static class FirstNodeIsolation
{
    /// <summary>The cluster's endpoint, if a client that starts now may use it. Others reach it later by the local endpoint.</summary>
    public static IEnumerable<Uri> Fallback(NodePaths paths, NodeIdentity node) => IsAlone(paths) ? [] : [new($"https://{node.Endpoint}")];

    /// <summary>The servers to which the local endpoint may forward now.</summary>
    internal static IReadOnlyList<Uri> Allowed(NodePaths paths, IReadOnlyList<Uri> servers) =>
        IsAlone(paths) ? [ApiServerList.Own] : servers;

    private static bool IsAlone(NodePaths paths) => File.Exists(paths.BootstrapEtcdEndpointFile);
}
