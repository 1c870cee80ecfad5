using System.ComponentModel;
using System.Globalization;
using Cpctl.Api.Contract.Text;

namespace Cpctl.NodeLocal;

/// <summary>
/// Moves a node's files and directories to archive/&lt;utc&gt;-&lt;name&gt;. No source is deleted before a verified copy of it is on disk.
/// </summary>
public sealed class NodeFileArchiver(string directory, TimeProvider time)
{
    /// <summary>The name suffix of an incomplete copy in the archive, whose source is still intact.</summary>
    internal const string PartialSuffix = ".partial";

    /// <summary>
    /// The name suffix of an archive directory into which files are still being moved. It holds the only copy of the files moved so far.
    /// </summary>
    internal const string MovingSuffix = ".moving";

    /// <summary>The bytes that must remain free on the archive's file system after a copy.</summary>
    private const long Reserve = 16_000_000;

    public NodeFileArchiver(NodePaths paths, TimeProvider time)
        : this(paths.ArchiveDirectory, time) { }

    /// <summary>Returns the free bytes of a directory's file system; replaced by tests.</summary>
    internal Func<string, long> Free { get; init; } = HostPlatform.Current.FreeBytes;

    /// <summary>
    /// Moves a file or directory into the archive, by a rename if possible. A directory that is on another file system, or is a mount
    /// point, goes to the alternative archive <paramref name="beside"/> if that is given; a mount point stays behind, empty. As a last
    /// resort, if there is space, the source is copied, verified and then removed.
    /// </summary>
    /// <param name="name">The name in the archive; the source's own name when null.</param>
    /// <param name="beside">A second archive directory, on the source's file system. If inside the source, it stays there.</param>
    /// <returns>The new path, or null if there was nothing to move.</returns>
    /// <exception cref="IOException">The move did not complete. Nothing is lost, and repeating the call resumes it.</exception>
    public string? Move(string source, string? name = null, string? beside = null)
    {
        source = Path.TrimEndingDirectorySeparator(Path.GetFullPath(source));
        if (!Path.Exists(source))
            return null;

        name ??= Path.GetFileName(source);

        // If the second archive is inside the source, move only the source's other entries, so that no archive is nested in another. Also
        // move only the entries if the source is a symlink: the link must stay, so that new data still goes to the disk it points to.
        if (beside is not null && IsIn(beside, source) && (Directory.Exists(beside) || FileLocation.IsLink(source)))
            return MoveContent(source, beside, name);
        DirectoryCreator.Ensure(directory, FileModes.SecretDirectory);
        var target = FreeName(directory, name);
        switch (LibC.Rename(source, target))
        {
            case 0:
                HostPlatform.Current.SyncDirectory(directory);
                HostPlatform.Current.SyncDirectory(Path.GetDirectoryName(source)!);
                break;
            case LibC.Enoent when !Path.Exists(source):
                return null; // Another process already removed or moved the source.
            case LibC.Exdev or LibC.Ebusy when beside is not null && Directory.Exists(source):
                return IsIn(beside, source) ? MoveContent(source, beside, name) : MoveBeside(source, beside, name);
            case LibC.Exdev or LibC.Ebusy:
                ClearPartial(name);
                CheckRoom(source);
                CopyThenRemove(source, target);
                break;
            case var error:
                throw Failed(source, target, error);
        }

        return target;
    }

    /// <summary>Copies a file into the archive under <paramref name="name"/>; only root can read the copy.</summary>
    /// <exception cref="IOException">The file could not be read or written.</exception>
    public void Copy(string source, string name)
    {
        DirectoryCreator.Ensure(directory, FileModes.SecretDirectory);
        AtomicFile.Copy(source, FreeName(directory, name), FileModes.Secret);
    }

    /// <summary>
    /// Moves a file or directory across file systems by copying it and removing the source. Internal so that tests need no second file
    /// system.
    /// </summary>
    internal static void CopyThenRemove(string source, string target)
    {
        var partial = target + PartialSuffix;
        try
        {
            VerifyingFileCopier.Make(source, partial);
            if (LibC.Rename(partial, target) is not 0 and var error)
                throw Failed(partial, target, error);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            FileTreeRemoval.TryRemove(partial);
            throw;
        }

        HostPlatform.Current.SyncDirectory(Path.GetDirectoryName(target)!);
        FileTreeRemoval.Remove(source);
    }

    private string MoveBeside(string source, string beside, string name)
    {
        DirectoryCreator.Ensure(beside, FileModes.SecretDirectory);
        var target = FreeName(beside, name);
        if (LibC.Rename(source, target) is not 0 and var error)
            throw Failed(source, target, error);
        HostPlatform.Current.SyncDirectory(beside);
        HostPlatform.Current.SyncDirectory(Path.GetDirectoryName(source)!);
        return target;
    }

    /// <summary>
    /// Moves a directory's content into an archive that is inside that directory, and returns the new path; null if there was nothing to
    /// move. An interrupted move resumes with the same target.
    /// </summary>
    private string? MoveContent(string source, string beside, string name)
    {
        // Move files before directories, in case the move is interrupted. If etcd's data stays behind without the file that names its
        // cluster, cpctl notices and archives the data later. If only that file stayed behind, cpctl would not notice.
        string[] entries =
        [
            .. Directory
                .EnumerateFileSystemEntries(source)
                .Where(entry => entry != beside && Path.GetFileName(entry) != "lost+found")
                .OrderBy(Directory.Exists)
                .ThenBy(entry => entry, StringComparer.Ordinal),
        ];
        DirectoryCreator.Ensure(beside, FileModes.SecretDirectory);
        var begun = Directory.EnumerateDirectories(beside, $"*-{name}{MovingSuffix}").Order(StringComparer.Ordinal).LastOrDefault();
        if (begun is not null && entries.Any(entry => Path.Exists(Path.Combine(begun, Path.GetFileName(entry)))))
        {
            Finish(begun);
            begun = null;
        }

        if (entries.Length == 0)
            return begun is null ? null : Finish(begun);
        var moving = begun ?? FreeName(beside, name) + MovingSuffix;
        DirectoryCreator.Ensure(moving, FileModes.SecretDirectory);
        foreach (var entry in entries)
        {
            var target = Path.Combine(moving, Path.GetFileName(entry));
            if (LibC.Rename(entry, target) is not 0 and var error)
                throw Failed(entry, target, error);
        }

        HostPlatform.Current.SyncDirectory(moving);
        HostPlatform.Current.SyncDirectory(source);
        return Finish(moving);
    }

    private static string Finish(string moving)
    {
        var target = moving[..^MovingSuffix.Length];
        if (LibC.Rename(moving, target) is not 0 and var error)
            throw Failed(moving, target, error);
        HostPlatform.Current.SyncDirectory(Path.GetDirectoryName(target)!);
        return target;
    }

    private static bool IsIn(string beside, string source) => Path.GetDirectoryName(beside) == source;

    /// <summary>Deletes incomplete copies that interrupted runs left in the archive. Their originals are still intact.</summary>
    private void ClearPartial(string name)
    {
        foreach (var left in Directory.EnumerateFileSystemEntries(directory, $"*-{name}{PartialSuffix}"))
            FileTreeRemoval.TryRemove(left);
    }

    private void CheckRoom(string source)
    {
        var (size, free) = (FileTreeRemoval.SizeOf(source), Free(directory));
        if (free - Reserve >= size)
            return;
        throw new IOException(
            string.Create(
                CultureInfo.InvariantCulture,
                $"there is not enough space for {source} in {directory}: it has {size / 1e6:0.0} MB, "
                    + $"{free / 1e6:0.0} MB are free there, and {Reserve / 1e6:0} MB must stay free. Free space with `cpctl archive prune`"
            )
        );
    }

    private string FreeName(string folder, string name)
    {
        var stem = Path.Combine(folder, $"{CompactTime.Seconds(time.GetUtcNow())}-{name}");
        var candidate = stem;
        for (var i = 2; Path.Exists(candidate) || Path.Exists(candidate + PartialSuffix) || Path.Exists(candidate + MovingSuffix); i++)
            candidate = $"{stem}-{i}";

        return candidate;
    }

    private static IOException Failed(string source, string target, int error) =>
        new($"cannot move {source} to {target}: {new Win32Exception(error).Message}");
}
