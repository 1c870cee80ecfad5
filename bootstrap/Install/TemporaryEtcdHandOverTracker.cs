using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Host;

namespace Cpctl.Bootstrap.Install;

/// <summary>
/// Tracks whether a new cluster has moved from bootstrap's temporary etcd to the node's permanent member. The marker is a file with the
/// temporary etcd's URL: it is written before that etcd starts, and deleted as the first cleanup step after that member has left.
/// </summary>
internal static class TemporaryEtcdHandOverTracker
{
    /// <summary>True when the temporary etcd was started and has since been removed.</summary>
    public static bool IsComplete(NodePaths paths, PhaseJournal journal) =>
        journal.IsDone(PhaseNames.Kubelet, FirstNodeFiles.Step) && !File.Exists(paths.BootstrapEtcdEndpointFile);

    public static void Begin(NodePaths paths, NodeNaming node) =>
        AtomicFile.Write(paths.BootstrapEtcdEndpointFile, TemporaryEtcd.ClientUrl(node) + "\n", FileModes.Public);
}
