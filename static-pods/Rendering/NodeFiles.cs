using Cpctl.NodeLocal;

namespace Cpctl.StaticPods.Rendering;

/// <summary>The paths that are written into manifests and configuration files. They always start at the node's root, "/".</summary>
internal static class NodeFiles
{
    public static NodePaths Paths { get; } = new("/");

    public static string AuditLogDirectory => "/var/log/kubernetes";

    public static string ClusterAuthority => Pki("ca.crt");

    public static string Pki(string file) => Path.Combine(Paths.PkiDirectory, file);

    public static string EtcdPki(string file) => Path.Combine(Paths.EtcdPkiDirectory, file);

    /// <summary>
    /// A component's configuration directory for one revision. During a replacement the old and the new pod read separate directories, and
    /// a rollback finds the old one intact.
    /// </summary>
    public static string ConfigDirectory(string component) =>
        Path.Combine(Paths.ConfigDirectory, $"{component}-r{NodePlaceholders.ComponentRevision}");

    public static string Manifest(StaticPod pod) => Paths.Manifest(pod.PodName(NodePlaceholders.ComponentRevision));
}
