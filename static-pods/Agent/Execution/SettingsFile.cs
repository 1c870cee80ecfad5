using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Node;
using Cpctl.StaticPods.Agent.Planning;
using Cpctl.StaticPods.Rendering;
using Cpctl.StaticPods.Revisions;

namespace Cpctl.StaticPods.Agent.Execution;

/// <summary>
/// What this node's agent acts by, on disk, for it holds while there is no API: settings, and the keys that the revision was made for.
/// </summary>
internal static class SettingsFile
{
    public static void Write(TargetRevision target, NodePaths paths)
    {
        RevisionFile[] files = [.. target.FilesOf(ComponentNames.Settings), .. target.FilesOf(ComponentNames.Keys)];
        foreach (var file in files)
            AtomicFile.Write(paths.At(file.Path), file.Text, FileModes.Secret);

        // A node that falls back to a revision from before any rotation.
        var keys = paths.At(RevisionKeys.FilePath);
        if (File.Exists(keys) && !files.Any(file => file.Component == ComponentNames.Keys))
            File.Delete(keys);

        // Backups, and commands that work without an API, take the endpoint from there.
        if (NodeIdentity.TryLoad(paths) is { } node && TryRead(paths)?.ControlPlaneEndpoint is { } endpoint && endpoint != node.Endpoint)
            (node with { Endpoint = endpoint }).Save(paths);
    }

    /// <summary>Null before there are any.</summary>
    /// <exception cref="InvalidDataException">The file holds something else.</exception>
    public static ControlPlaneSpec? TryRead(NodePaths paths)
    {
        var path = paths.At(NodeSettings.FilePath);
        return File.Exists(path) ? NodeSettings.Read(File.ReadAllText(path)) : null;
    }

    /// <summary>Of the KMS plugins whose sockets the API server sees that the node was prepared for last.</summary>
    /// <exception cref="InvalidDataException">The file holds something else.</exception>
    public static IReadOnlyList<string> KmsEndpoints(NodePaths paths)
    {
        var path = paths.At(RevisionKeys.FilePath);
        return File.Exists(path) ? RevisionKeys.Read(path, File.ReadAllText(path)).KmsEndpoints ?? [] : [];
    }
}
