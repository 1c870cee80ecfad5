using Cpctl.DevCluster;
using Cpctl.DevCluster.Clusters;
using Cpctl.DevCluster.Nodes;
using Cpctl.NodeLocal;

namespace Cpctl.Dev;

/// <summary>The administrator's kubeconfig on this machine.</summary>
internal static class Kubeconfig
{
    public static string FilePath => PathOf(ClusterSettings.Development);

    /// <summary>Each development cluster has a file of its own.</summary>
    public static string PathOf(ClusterSettings cluster) => Path.Combine(DevPaths.Artifacts, "dev", cluster.Prefix + "kubeconfig");

    public static async Task FetchAsync(Node node, CancellationToken cancellationToken)
    {
        var text = await node.ReadFileAsync("/etc/kubernetes/admin.conf", cancellationToken);
        AtomicFile.Write(FilePath, text, FileModes.Secret);
    }

    public static void Remove()
    {
        if (File.Exists(FilePath))
            File.Delete(FilePath);
    }
}
