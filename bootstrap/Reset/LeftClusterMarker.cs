using Cpctl.NodeLocal;

namespace Cpctl.Bootstrap.Reset;

/// <summary>
/// A marker file that tells a reset that no cluster needs this node's etcd member, so the reset need not query etcd. It is written in three
/// cases: the other members have confirmed the node's removal, after which the node can hardly query them; bootstrap stopped because
/// another cluster already uses the endpoint, so this node's etcd is stopped and never had other nodes; or <c>cpctl recover -f</c> or
/// <c>cpctl reset -f</c> is taking the whole cluster down.
/// </summary>
internal static class LeftClusterMarker
{
    public static bool Exists(NodePaths paths) => File.Exists(paths.LeftMarker);

    public static void Write(NodePaths paths) => AtomicFile.Write(paths.LeftMarker, "", FileModes.Secret);

    public static void Remove(NodePaths paths) => File.Delete(paths.LeftMarker);
}
