using Cpctl.NodeLocal;

namespace Cpctl.Recovery.Bundles;

/// <summary>Creates files for backup data, which contains every Secret.</summary>
internal static class SecretFile
{
    /// <summary>Creates a file that only its owner can read, and opens it for unbuffered writes.</summary>
    public static FileStream Create(string path, FileMode mode = FileMode.CreateNew)
    {
        var options = new FileStreamOptions
        {
            Mode = mode,
            Access = FileAccess.Write,
            UnixCreateMode = FileModes.Secret,
            BufferSize = 0,
        };
        return new FileStream(path, options);
    }
}
