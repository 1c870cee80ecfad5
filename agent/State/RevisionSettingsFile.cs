using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.NodeLocal;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.Agent.State;

/// <summary>Stores a revision's settings and key fingerprints on disk, so that the agent can read them while the API is down.</summary>
internal static class RevisionSettingsFile
{
    public static void Write(TargetRevision target, NodePaths paths)
    {
        RevisionFile[] files = [.. target.FilesOf(ComponentNames.Settings), .. target.FilesOf(ComponentNames.Keys)];
        foreach (var file in files)
            AtomicFile.Write(paths.At(file.Path), file.Text, FileModes.Secret);

        // Delete the file of key fingerprints if this revision has none, as after a rollback to a revision from before any key rotation.
        var keys = paths.At(RevisionKeys.FilePath);
        if (File.Exists(keys) && !files.Any(file => file.Component == ComponentNames.Keys))
            File.Delete(keys);

        // Update the endpoint in node.json too, because backups and commands that work without an API read it there.
        if (NodeIdentity.TryLoad(paths) is { } node && TryRead(paths)?.ControlPlaneEndpoint is { } endpoint && endpoint != node.Endpoint)
            (node with { Endpoint = endpoint }).Save(paths);
    }

    /// <summary>Reads the settings; null if none have been written yet.</summary>
    /// <exception cref="InvalidDataException">The file is malformed.</exception>
    public static ControlPlaneSpec? TryRead(NodePaths paths)
    {
        var path = paths.At(NodeSettings.FilePath);
        return File.Exists(path) ? NodeSettings.Read(File.ReadAllText(path)) : null;
    }

    /// <summary>The KMS plugin endpoints of the revision that the node was last prepared for.</summary>
    /// <exception cref="InvalidDataException">The file is malformed.</exception>
    public static IReadOnlyList<string> KmsEndpoints(NodePaths paths)
    {
        var path = paths.At(RevisionKeys.FilePath);
        return File.Exists(path) ? RevisionKeys.Read(path, File.ReadAllText(path)).KmsEndpoints ?? [] : [];
    }
}
