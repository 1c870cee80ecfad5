using System.ComponentModel;

namespace Cpctl.NodeLocal;

/// <summary>Lists and deletes a node's archived files, both in cpctl's archive directory and in the one beside etcd's data.</summary>
public sealed class NodeArchiveStore(NodePaths paths)
{
    /// <summary>
    /// The name suffix of an archived entry that is being removed, so that a partly deleted entry is never mistaken for a complete one.
    /// </summary>
    internal const string RemovingSuffix = ".removing";

    /// <summary>Lists the archived entries, oldest first.</summary>
    /// <exception cref="IOException">An archive directory can't be read.</exception>
    public IReadOnlyList<ArchivedEntry> List() =>
        [
            .. Paths()
                .Select(ArchivedEntry.TryRead)
                .OfType<ArchivedEntry>()
                .OrderBy(entry => entry.Time)
                .ThenBy(entry => entry.Path, StringComparer.Ordinal),
        ];

    /// <summary>Deletes an entry permanently. A missing entry is not an error.</summary>
    /// <exception cref="IOException">The entry is not in an archive of this node, or could not be removed completely.</exception>
    public void Remove(ArchivedEntry entry)
    {
        if (
            Path.GetDirectoryName(entry.Path) is not { } directory
            || (directory != paths.ArchiveDirectory && directory != paths.EtcdArchiveDirectory)
        )
        {
            throw new IOException($"{entry.Path} is not in an archive of this node");
        }
        if (!Path.Exists(entry.Path))
            return;
        if (ArchivedEntry.TryRead(entry.Path) is null)
            throw new IOException($"{entry.Path} is not an archive entry");
        var removing = entry.Path + RemovingSuffix;
        if (LibC.Rename(entry.Path, removing) is not 0 and var error)
            throw new IOException($"cannot remove {entry.Path}: {new Win32Exception(error).Message}");
        HostPlatform.Current.SyncDirectory(directory);
        FileTreeRemoval.Remove(removing);
    }

    /// <summary>Whether an interrupted deletion of an archived entry left files behind.</summary>
    public bool HasUnfinishedRemovals => Paths().Any(path => path.EndsWith(RemovingSuffix, StringComparison.Ordinal));

    /// <summary>Finishes deleting the archived entries whose removal was interrupted.</summary>
    /// <exception cref="IOException">Some files could not be removed.</exception>
    public void FinishRemovals()
    {
        foreach (var left in Paths().Where(path => path.EndsWith(RemovingSuffix, StringComparison.Ordinal)).ToList())
            FileTreeRemoval.Remove(left);
    }

    private IEnumerable<string> Paths() =>
        new[] { paths.ArchiveDirectory, paths.EtcdArchiveDirectory }
            .Where(Directory.Exists)
            .SelectMany(Directory.EnumerateFileSystemEntries);
}
