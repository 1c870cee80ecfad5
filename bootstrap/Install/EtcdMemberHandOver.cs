using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Host;

namespace Cpctl.Bootstrap.Install;

/// <summary>
/// Tracks whether a new cluster has moved from bootstrap's temporary etcd to the node's permanent member. A file with the temporary etcd's
/// URL is written before that etcd starts. It is the first thing removed after the temporary member has left.
/// </summary>
internal static class EtcdMemberHandOver
{
    /// <summary>True when the temporary etcd was started and has since been removed.</summary>
    public static bool IsComplete(NodePaths paths, Journal journal) =>
        journal.IsDone(PhaseNames.Kubelet, FirstNodeFiles.Step) && !File.Exists(paths.BootstrapEtcdEndpointFile);

    public static void Begin(NodePaths paths, NodeNaming node) =>
        AtomicFile.Write(paths.BootstrapEtcdEndpointFile, TemporaryEtcd.ClientUrl(node) + "\n", FileModes.Public);
}
