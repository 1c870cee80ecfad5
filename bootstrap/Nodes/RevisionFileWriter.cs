using Cpctl.NodeLocal;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.Bootstrap.Nodes;

/// <summary>
/// Writes the first configuration files and static pod manifests on a new node, in that order. The kubelet's environment file is written
/// last, because the kubelet's supervisor starts the kubelet as soon as that file exists.
/// </summary>
public static class RevisionFileWriter
{
    public static void Write(IReadOnlyList<RevisionFile> files, NodePaths paths)
    {
        DirectoryCreator.Ensure(paths.ManifestsDirectory);
        foreach (var file in files.OrderBy(file => Order(file, paths)))
            AtomicFile.Write(paths.At(file.Path), file.Text, FileModes.Secret);
    }

    private static int Order(RevisionFile file, NodePaths paths) =>
        paths.At(file.Path) == paths.KubeletEnvironmentFile ? 2
        : file.IsManifest ? 1
        : 0;
}
