using System.Text;

namespace Cpctl.NodeLocal;

/// <summary>Tells where a path really leads, through symbolic links and mounts.</summary>
public static class FileLocation
{
    private const int LongestPath = 4096;

    /// <summary>Resolves every link in a path. A path that does not exist is returned as it is.</summary>
    public static string Real(string path)
    {
        var real = new byte[LongestPath];
        return LibC.RealPath(path, ref real[0]) == 0 ? path : Encoding.UTF8.GetString(real, 0, Array.IndexOf(real, (byte)0));
    }

    public static bool IsLink(string path) => new FileInfo(path).LinkTarget is not null;

    /// <summary>Whether a directory is on another file system than its parent.</summary>
    public static bool IsOwnFileSystem(string directory) => LibC.Device(directory) != LibC.Device(Path.GetDirectoryName(directory)!);

    /// <summary>Swaps two paths in one step. Returns false if the file system can't.</summary>
    public static bool TryExchange(string one, string other) => LibC.Exchange(one, other);
}
