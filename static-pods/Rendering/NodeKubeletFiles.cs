using Cpctl.Api.Contract.Configuration;

namespace Cpctl.StaticPods.Rendering;

/// <summary>
/// Per-node kubelet files, for control-plane nodes whose pool overrides the settings. A revision stores them beside the shared files, in a
/// directory named after each node, and each node picks its own.
/// </summary>
public static class NodeKubeletFiles
{
    private static readonly string Kubelets = Path.Combine(NodeFiles.Paths.ConfigDirectory, "kubelets") + "/";

    /// <summary>Moves the kubelet's files to the paths at which a revision stores them for one node.</summary>
    public static IEnumerable<RevisionFile> For(string node, IEnumerable<RevisionFile> files) =>
        files.Select(file => file with { Path = Path.Combine(Kubelets, node, Path.GetFileName(file.Path)) });

    /// <summary>Selects a node's files: its own kubelet files replace the shared ones, and other nodes' files are dropped.</summary>
    public static IEnumerable<RevisionFile> Of(IReadOnlyList<RevisionFile> files, string node)
    {
        var own = files
            .Where(file => Path.GetDirectoryName(file.Path) == Kubelets + node)
            .ToDictionary(file => Path.GetFileName(file.Path), file => file.Text, StringComparer.Ordinal);
        return files
            .Where(file => !file.Path.StartsWith(Kubelets, StringComparison.Ordinal))
            .Select(file =>
                file.Component == ComponentNames.Kubelet && own.TryGetValue(Path.GetFileName(file.Path), out var text)
                    ? file with
                    {
                        Text = text,
                    }
                    : file
            );
    }
}
