using System.Formats.Tar;
using System.IO.Compression;
using ZstdSharp;

namespace Cpctl.NodeLocal.Images;

/// <summary>
/// Searches the layers of an image for files, from top to bottom. An entry whose name starts with .wh. deletes files of lower layers (OCI
/// image specification, "Whiteouts").
/// </summary>
/// <param name="candidates">Absolute paths, the preferred one first.</param>
/// <param name="copy">The path to which the most preferred candidate that was found is extracted.</param>
internal sealed class ImageLayerFileFinder(IReadOnlyList<string> candidates, string copy)
{
    private const string Whiteout = ".wh.";
    private const string Opaque = ".wh..wh..opq";

    private readonly List<string> _left = [.. candidates];

    /// <returns>True if the layer contains a candidate, so no lower layer needs to be searched.</returns>
    /// <exception cref="ImageContentException">The file is not a valid layer.</exception>
    public async Task<bool> SearchAsync(string layer, CancellationToken cancellationToken)
    {
        try
        {
            await using var file = File.OpenRead(layer);
            await using var unpacked = Unpacked(file);
            await using var tar = new TarReader(unpacked);
            return await SearchEntriesAsync(tar, cancellationToken);
        }
        catch (Exception e) when (e is InvalidDataException or EndOfStreamException or ZstdException)
        {
            throw new ImageContentException($"a layer of it can't be read: {e.Message}. Push the image again.", e);
        }
    }

    private async Task<bool> SearchEntriesAsync(TarReader tar, CancellationToken cancellationToken)
    {
        var (best, hidden) = (_left.Count, new HashSet<string>(StringComparer.Ordinal));
        while (await TarEntryReader.NextEntryAsync(tar, cancellationToken) is { } entry)
        {
            var path = "/" + string.Join('/', entry.Name.Split('/', StringSplitOptions.RemoveEmptyEntries).Where(part => part != "."));
            var rank = _left.IndexOf(path);
            if (rank < 0)
            {
                hidden.UnionWith(_left.Where(candidate => Hides(path, candidate)));
            }
            else if (entry.EntryType is not (TarEntryType.RegularFile or TarEntryType.V7RegularFile) || entry.DataStream is null)
            {
                // A link or another special entry hides the file of the same name in lower layers.
                hidden.Add(path);
            }
            else if (rank < best)
            {
                best = rank;
                await using var target = File.Create(copy);
                await entry.DataStream.CopyToAsync(target, cancellationToken);
            }
        }

        var isFound = best < _left.Count;
        _left.RemoveAll(hidden.Contains);
        return isFound;
    }

    /// <summary>Whether an entry is a whiteout that deletes the file from lower layers.</summary>
    private static bool Hides(string entry, string file)
    {
        var name = entry[(entry.LastIndexOf('/') + 1)..];
        if (!name.StartsWith(Whiteout, StringComparison.Ordinal))
            return false;
        var folder = entry[..(entry.LastIndexOf('/') + 1)];
        var taken = folder + name[Whiteout.Length..];
        return name == Opaque
            ? file.StartsWith(folder, StringComparison.Ordinal)
            : file == taken || file.StartsWith(taken + "/", StringComparison.Ordinal);
    }

    /// <summary>Detects the compression from the first bytes, because media types name it inconsistently.</summary>
    private static Stream Unpacked(FileStream layer)
    {
        var first = new byte[4];
        var read = layer.ReadAtLeast(first, first.Length, throwOnEndOfStream: false);
        layer.Position = 0;
        return first.AsSpan(0, read) switch
        {
            [0x1f, 0x8b, ..] => new GZipStream(layer, CompressionMode.Decompress, leaveOpen: true),
            [0x28, 0xb5, 0x2f, 0xfd] => new DecompressionStream(layer, leaveOpen: true),
            _ => layer,
        };
    }
}
