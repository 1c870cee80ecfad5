using System.Security.Cryptography;
using System.Text;

namespace Cpctl.DevCluster.Images;

/// <summary>Short hashes that say whether something changed.</summary>
internal static class Fingerprint
{
    private const int Length = 12;

    public static string OfText(string text) => Short(SHA256.HashData(Encoding.UTF8.GetBytes(text)));

    public static async Task<string> OfContentAsync(string path, CancellationToken cancellationToken)
    {
        await using var stream = File.OpenRead(path);
        return Short(await SHA256.HashDataAsync(stream, cancellationToken));
    }

    /// <summary>Hashes the files' names, sizes and modification times, which is enough for release binaries of 100 MB each.</summary>
    public static string OfFiles(params IEnumerable<string> paths)
    {
        var text = new StringBuilder();
        foreach (var path in paths.Order(StringComparer.Ordinal))
        {
            var file = new FileInfo(path);
            text.Append($"{path} {file.Length} {file.LastWriteTimeUtc.Ticks}\n");
        }
        return OfText(text.ToString());
    }

    /// <summary>Hashes the files' contents and their names relative to <paramref name="root"/>.</summary>
    public static async Task<string> OfSourcesAsync(string root, IEnumerable<string> paths, CancellationToken cancellationToken)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        foreach (var path in paths.Order(StringComparer.Ordinal))
        {
            hash.AppendData(Encoding.UTF8.GetBytes(Path.GetRelativePath(root, path) + "\0"));
            hash.AppendData(SHA256.HashData(await File.ReadAllBytesAsync(path, cancellationToken)));
        }
        return Short(hash.GetHashAndReset());
    }

    private static string Short(byte[] hash) => Convert.ToHexStringLower(hash)[..Length];
}
