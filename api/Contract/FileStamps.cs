namespace Cpctl.Api.Contract;

/// <summary>What files looked like at one moment: tells that one was written, replaced or removed since, without reading it.</summary>
public sealed class FileStamps(IEnumerable<string> paths)
{
    private readonly Stamp[] _stamps = [.. paths.Select(Stamp.Of)];

    /// <summary>Of any of them: its length, time of the last write or mode, or whether it exists.</summary>
    public bool Changed => _stamps.Any(stamp => Stamp.Of(stamp.Path) != stamp);

    private sealed record Stamp(string Path, long Length, DateTime Written, UnixFileMode Mode)
    {
        public static Stamp Of(string path)
        {
            // Links are followed: a directory swapped by renaming a link changes the target, not the link.
            var named = new FileInfo(path);
            var file = named.LinkTarget is null ? named : named.ResolveLinkTarget(returnFinalTarget: true) as FileInfo ?? named;
            return file.Exists ? new(path, file.Length, file.LastWriteTimeUtc, file.UnixFileMode) : new(path, -1, default, default);
        }
    }
}
