namespace Cpctl.NodeLocal;

/// <summary>Deletes a file or tree without following symbolic links.</summary>
internal static class FileTreeRemoval
{
    /// <exception cref="IOException">Some files could not be removed.</exception>
    public static void Remove(string source)
    {
        if (File.Exists(source) || new FileInfo(source).LinkTarget is not null)
        {
            File.Delete(source);
            return;
        }

        // List all entries before deleting any, because a symlink's reported type changes once its target is deleted.
        foreach (var entry in Directory.GetFileSystemEntries(source))
        {
            if (IsTree(entry))
            {
                Directory.Delete(entry, recursive: true);
            }
            else
            {
                File.Delete(entry); // Deletes a symbolic link itself, not its target.
            }
        }

        try
        {
            Directory.Delete(source);
        }
        catch (IOException) when (!Directory.EnumerateFileSystemEntries(source).Any())
        {
            // Ignore the error: a mount point can't be removed, and emptying it is enough.
        }
    }

    /// <summary>Deletes what a failed copy has left, and ignores errors. The next copy to this path removes any remains.</summary>
    public static void TryRemove(string path)
    {
        try
        {
            if (Path.Exists(path))
                Remove(path);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // Ignore a failed cleanup, so that the caller reports the error that made the cleanup necessary.
        }
    }

    /// <summary>The size in bytes of a file, or of all files in a tree.</summary>
    public static long SizeOf(string path) =>
        IsTree(path)
            ? new DirectoryInfo(path)
                .EnumerateFiles(
                    "*",
                    new EnumerationOptions { RecurseSubdirectories = true, AttributesToSkip = FileAttributes.ReparsePoint }
                )
                .Sum(file => file.Length)
        : new FileInfo(path) is { LinkTarget: null } file ? file.Length
        : 0;

    private static bool IsTree(string path) => new FileInfo(path).LinkTarget is null && Directory.Exists(path);
}
