using Cpctl.Api.Node;

namespace Cpctl.Bootstrap.Reset;

/// <summary>
/// Records that no cluster needs this node's etcd member, so that a reset need not query etcd. It is set in two cases. The members have
/// confirmed the node's removal, after which the node could hardly query them. Or the node's bootstrap yielded to an older cluster at the
/// same endpoint, so its etcd is stopped and never had other nodes.
/// </summary>
internal static class LeftClusterMarker
{
    public static string PathOf(NodePaths paths) => paths.LeftMarker;

    public static bool Exists(NodePaths paths) => File.Exists(PathOf(paths));

    public static void Write(NodePaths paths) => AtomicFile.Write(PathOf(paths), "", FileModes.Secret);

    public static void Remove(NodePaths paths) => File.Delete(PathOf(paths));
}
