using System.Text;

namespace Cpctl.Recovery.Bundles;

/// <summary>A format, such as zip or gzip, that a user may pass in place of a backup file. Detected from the first bytes.</summary>
/// <param name="Name">The name used in messages.</param>
/// <param name="Remedy">How to get a backup out of such a file; null if cpctl does that itself.</param>
internal sealed record UnsupportedFileFormat(string Name, string? Remedy)
{
    /// <summary>The number of bytes needed to detect a format.</summary>
    public const int HeadBytes = 64;

    public static UnsupportedFileFormat Gzip { get; } = new("gzip", null);

    public static UnsupportedFileFormat Zstd { get; } = new("zstd", null);

    private const string Unpack = "Extract it first, and use the file that it contains.";
    private const string Fetch = "Look into the file: it may be a login page or an error message. Then download the backup again.";

    private static readonly (byte[] Magic, UnsupportedFileFormat Format)[] Known =
    [
        ([0x1F, 0x8B], Gzip),
        ([0x28, 0xB5, 0x2F, 0xFD], Zstd),
        ([.. "PK\x03\x04"u8], new UnsupportedFileFormat("a zip archive", Unpack)),
        ([0xFD, .. "7zXZ"u8, 0], new UnsupportedFileFormat("compressed with xz", "Decompress it first: xz -d.")),
        ([.. "BZh"u8], new UnsupportedFileFormat("compressed with bzip2", "Decompress it first: bzip2 -d.")),
        ([0x04, 0x22, 0x4D, 0x18], new UnsupportedFileFormat("compressed with lz4", "Decompress it first: lz4 -d.")),
        ([.. "7z"u8, 0xBC, 0xAF, 0x27, 0x1C], new UnsupportedFileFormat("a 7z archive", Unpack)),
    ];

    /// <returns>Null if no known format matches, so the file may be a plain bundle or snapshot.</returns>
    public static UnsupportedFileFormat? Of(ReadOnlySpan<byte> head)
    {
        foreach (var (magic, format) in Known)
        {
            if (head.StartsWith(magic))
                return format;
        }

        var text = Encoding.UTF8.GetString(head).TrimStart('\ufeff', ' ', '\t', '\r', '\n');
        return text.StartsWith("<!doctype html", StringComparison.OrdinalIgnoreCase)
            || text.StartsWith("<html", StringComparison.OrdinalIgnoreCase)
                ? new UnsupportedFileFormat("an HTML page", Fetch)
            : text.StartsWith("<?xml", StringComparison.Ordinal)
                ? new UnsupportedFileFormat("an XML document, probably an error message of a storage service", Fetch)
            : null;
    }
}
