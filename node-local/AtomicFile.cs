using System.Text;

namespace Cpctl.NodeLocal;

/// <summary>Replaces files whole: a reader, and a machine that loses power, sees the old content or the new one, never a mixture.</summary>
public static class AtomicFile
{
    /// <summary>The comparison buffer size in bytes, small enough to stay off the large object heap.</summary>
    private const int ComparedAtOnce = 64 * 1024;

    /// <summary>
    /// Writes <paramref name="content"/> (UTF-8, no byte-order mark) with exactly <paramref name="mode"/>, owned by root when run as root.
    /// Missing parent directories are made with mode 0755.
    /// </summary>
    /// <returns>False if content and mode already matched, so nothing was written.</returns>
    /// <exception cref="IOException">The file could not be written; the old one is untouched.</exception>
    public static bool Write(string path, string content, UnixFileMode mode) => Write(path, Encoding.UTF8.GetBytes(content), mode);

    /// <inheritdoc cref="Write(string, string, UnixFileMode)"/>
    public static bool Write(string path, ReadOnlySpan<byte> content, UnixFileMode mode) => Write(path, content, mode, static _ => { });

    /// <summary>
    /// Makes <paramref name="path"/> a copy of <paramref name="source"/>, with exactly <paramref name="mode"/>. For programs and other
    /// large files: neither is ever in memory as a whole.
    /// </summary>
    /// <returns>False if content and mode already matched, so nothing was written.</returns>
    /// <exception cref="IOException">The source could not be read, or the file could not be written; the old file is untouched.</exception>
    public static bool Copy(string source, string path, UnixFileMode mode)
    {
        path = Path.GetFullPath(path);
        using var input = new FileStream(source, FileMode.Open, FileAccess.Read, FileShare.Read);
        if (IsSame(path, input, mode))
            return false;

        input.Position = 0;
        var temporary = PrepareTemporary(path);
        using (var output = CreateTemporary(temporary))
        {
            input.CopyTo(output);
            Finish(output, temporary, mode);
        }

        Replace(temporary, path, static _ => { });
        return true;
    }

    /// <summary>Deletes a file and its temporary files, so that it does not reappear after a power loss.</summary>
    public static void Delete(string path)
    {
        TemporaryFiles.DeleteOf(path);
        File.Delete(path);
        HostPlatform.Current.SyncDirectory(Path.GetDirectoryName(path)!);
    }

    /// <summary>
    /// Streams a file of any size to a temporary path, and renames it into place only after <paramref name="check"/> has verified it. On
    /// failure nothing is left behind, and an existing file is untouched.
    /// </summary>
    /// <param name="write">Writes the content.</param>
    /// <param name="check">Receives the temporary path; throws if the content is wrong.</param>
    /// <param name="isNewName">Skips the search for an earlier writer's temporary files, which reads the whole directory.</param>
    /// <exception cref="IOException">The file could not be written.</exception>
    public static async Task WriteAsync(
        string path,
        UnixFileMode mode,
        Func<WritebackStream, Task> write,
        Func<string, Task> check,
        bool isNewName = false
    )
    {
        path = Path.GetFullPath(path);
        var temporary = PrepareTemporary(path, isNewName);
        try
        {
            await using (var output = CreateTemporary(temporary))
            {
                await using (var early = new WritebackStream(output))
                    await write(early);

                Finish(output, temporary, mode);
            }

            await check(temporary);
            Replace(temporary, path, static _ => { });
        }
        catch
        {
            File.Delete(temporary);
            throw;
        }
    }

    internal static bool Write(string path, ReadOnlySpan<byte> content, UnixFileMode mode, Action<AtomicWriteStep> reached)
    {
        path = Path.GetFullPath(path);
        if (IsSame(path, content, mode))
            return false;

        var temporary = PrepareTemporary(path);
        WriteTemporary(temporary, content, mode, reached);
        Replace(temporary, path, reached);
        return true;
    }

    private static string PrepareTemporary(string path, bool isNewName = false)
    {
        DirectoryCreator.Ensure(Path.GetDirectoryName(path)!);
        if (!isNewName)
            TemporaryFiles.DeleteAbandoned(path);
        return TemporaryFiles.NewFor(path);
    }

    private static void Replace(string temporary, string path, Action<AtomicWriteStep> reached)
    {
        File.Move(temporary, path, overwrite: true);
        reached(AtomicWriteStep.Renamed);
        HostPlatform.Current.SyncDirectory(Path.GetDirectoryName(path)!);
    }

    private static FileStream CreateTemporary(string temporary)
    {
        var options = new FileStreamOptions
        {
            Mode = FileMode.CreateNew,
            Access = FileAccess.Write,
            BufferSize = 0,
            UnixCreateMode = FileModes.Secret,
        };
        return new FileStream(temporary, options);
    }

    private static void WriteTemporary(string temporary, ReadOnlySpan<byte> content, UnixFileMode mode, Action<AtomicWriteStep> reached)
    {
        using var stream = CreateTemporary(temporary);
        reached(AtomicWriteStep.TemporaryCreated);
        stream.Write(content);
        reached(AtomicWriteStep.ContentWritten);
        Finish(stream, temporary, mode);
        reached(AtomicWriteStep.ContentSynced);
    }

    private static void Finish(FileStream stream, string temporary, UnixFileMode mode)
    {
        LibC.GiveToRoot(temporary);
        File.SetUnixFileMode(stream.SafeFileHandle, mode);
        HostPlatform.Current.Sync(stream);
    }

    private static bool IsSame(string path, FileStream source, UnixFileMode mode)
    {
        var file = new FileInfo(path);
        if (!file.Exists || file.LinkTarget is not null || file.Length != source.Length || file.UnixFileMode != mode)
            return false;

        using var present = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.Read);
        var (ours, theirs) = (new byte[ComparedAtOnce], new byte[ComparedAtOnce]);
        while (source.Read(ours) is > 0 and var length)
        {
            present.ReadExactly(theirs, 0, length);
            if (!ours.AsSpan(0, length).SequenceEqual(theirs.AsSpan(0, length)))
                return false;
        }

        return true;
    }

    private static bool IsSame(string path, ReadOnlySpan<byte> content, UnixFileMode mode)
    {
        var file = new FileInfo(path);
        return file.Exists
            && file.LinkTarget is null
            && file.Length == content.Length
            && file.UnixFileMode == mode
            && content.SequenceEqual(File.ReadAllBytes(path));
    }
}

/// <summary>The steps of an atomic file write. Tests interrupt the write at each one.</summary>
internal enum AtomicWriteStep
{
    TemporaryCreated,
    ContentWritten,
    ContentSynced,
    Renamed,
}
