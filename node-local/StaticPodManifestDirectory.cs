namespace Cpctl.NodeLocal;

/// <summary>The folder of static pods, as the kubelet reads it.</summary>
public static class StaticPodManifestDirectory
{
    /// <summary>
    /// The files that the kubelet reads, sorted. It skips folders and names that begin with a dot, such as its package's .kubelet-keep.
    /// </summary>
    public static IReadOnlyList<string> Files(NodePaths paths) =>
        Directory.Exists(paths.ManifestsDirectory)
            ?
            [
                .. Directory
                    .EnumerateFiles(paths.ManifestsDirectory)
                    .Where(file => !Path.GetFileName(file).StartsWith('.'))
                    .Order(StringComparer.Ordinal),
            ]
            : [];
}
