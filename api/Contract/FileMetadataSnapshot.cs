namespace Cpctl.Api.Contract;

/// <summary>A snapshot of file metadata. It detects that a file was written, replaced or removed without reading the file.</summary>
public sealed class FileMetadataSnapshot(IEnumerable<string> paths)
{
    private readonly FileMetadataEntry[] _stamps = [.. paths.Select(FileMetadataEntry.Of)];

    /// <summary>Whether any file's length, modification time, mode or existence has changed.</summary>
    public bool Changed => _stamps.Any(stamp => FileMetadataEntry.Of(stamp.Path) != stamp);

    private sealed record FileMetadataEntry(string Path, long Length, DateTime Written, UnixFileMode Mode)
    {
        public static FileMetadataEntry Of(string path)
        {
            // Read the metadata of a symbolic link's final target, because the link stays unchanged when its target is replaced.
            var named = new FileInfo(path);
            var isLink = named.Exists && named.Attributes.HasFlag(FileAttributes.ReparsePoint);
            var file = isLink ? named.ResolveLinkTarget(returnFinalTarget: true) as FileInfo ?? named : named;
            return file.Exists ? new(path, file.Length, file.LastWriteTimeUtc, file.UnixFileMode) : new(path, -1, default, default);
        }
    }
}
