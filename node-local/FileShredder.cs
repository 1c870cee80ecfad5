namespace Cpctl.NodeLocal;

/// <summary>Overwrites and deletes files that hold keys. The file system or the disk may still retain overwritten blocks.</summary>
public static class FileShredder
{
    /// <summary>
    /// Destroys a file with its <see cref="TemporaryFiles"/>, or a directory with all that it holds. A symbolic link is deleted without its
    /// target.
    /// </summary>
    public static void Destroy(string path)
    {
        foreach (var unfinished in TemporaryFiles.Of(path))
            Destroy(unfinished);

        if (new FileInfo(path).LinkTarget is not null)
        {
            File.Delete(path);
        }
        else if (Directory.Exists(path))
        {
            foreach (var file in FilesBelow(path))
                Overwrite(file);
            Directory.Delete(path, recursive: true);
        }
        else if (File.Exists(path))
        {
            Overwrite(path);
            File.Delete(path);
        }
    }

    /// <summary>Lists the files recursively. Skips symbolic links, through which a file would be found several times.</summary>
    public static IEnumerable<string> FilesBelow(string directory) =>
        Directory.Exists(directory)
            ? Directory.EnumerateFiles(
                directory,
                "*",
                new EnumerationOptions { RecurseSubdirectories = true, AttributesToSkip = FileAttributes.ReparsePoint }
            )
            : [];

    private static void Overwrite(string path)
    {
        using var file = new FileStream(path, FileMode.Open, FileAccess.Write, FileShare.None, bufferSize: 0);
        var zeroes = new byte[4096];
        for (var left = file.Length; left > 0; left -= zeroes.Length)
            file.Write(zeroes, 0, (int)Math.Min(left, zeroes.Length));
        file.Flush(flushToDisk: true);
    }
}
