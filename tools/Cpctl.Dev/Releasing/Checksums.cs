using System.Security.Cryptography;

namespace Cpctl.Dev.Releasing;

/// <summary>Writes the checksum file that `sha256sum --check` reads.</summary>
internal static class Checksums
{
    public const string FileName = "SHA256SUMS";

    /// <summary>Writes the checksums of all files in a folder into that folder.</summary>
    public static async Task WriteAsync(string folder, CancellationToken cancellationToken)
    {
        var lines = new List<string>();
        foreach (var file in Directory.EnumerateFiles(folder).Order(StringComparer.Ordinal))
        {
            await using var stream = File.OpenRead(file);
            lines.Add($"{Convert.ToHexStringLower(await SHA256.HashDataAsync(stream, cancellationToken))}  {Path.GetFileName(file)}\n");
        }
        await File.WriteAllTextAsync(Path.Combine(folder, FileName), string.Concat(lines), cancellationToken);
    }
}
