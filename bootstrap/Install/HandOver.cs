using Cpctl.Api.Node;
using Cpctl.Bootstrap.Nodes;

namespace Cpctl.Bootstrap.Install;

/// <summary>
/// Records on disk whether the cluster still uses the temporary etcd. The endpoint file is written before that etcd starts, and is removed
/// as the first step after its member has left.
/// </summary>
internal static class HandOver
{
    /// <summary>True when the temporary etcd was started and has since been removed.</summary>
    public static bool IsComplete(NodePaths paths, Journal journal) =>
        journal.IsDone(PhaseNames.Kubelet, FirstNodeFiles.Step) && !File.Exists(paths.BootstrapEtcdEndpointFile);

    public static void Begin(NodePaths paths, NodeNaming node) =>
        AtomicFile.Write(paths.BootstrapEtcdEndpointFile, TemporaryEtcd.ClientUrl(node) + "\n", FileModes.Public);
}
