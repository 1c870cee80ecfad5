using System.Formats.Tar;
using System.IO.Compression;
using ZstdSharp;

namespace Cpctl.Api.Node.Images;

/// <summary>
/// Looks for files in the layers of an image, from the highest to the lowest. A layer takes away what lies below it by files that begin
/// with .wh. (OCI image specification, "Whiteouts").
/// </summary>
/// <param name="candidates">Absolute paths, the preferred one first.</param>
/// <param name="copy">Where the best one found is written.</param>
internal sealed class LayerSearch(IReadOnlyList<string> candidates, string copy)
{
    private const string Whiteout = ".wh.";
    private const string Opaque = ".wh..wh..opq";

    private readonly List<string> _left = [.. candidates];

    /// <returns>True when the layer has one of the files, and no other layer need be asked.</returns>
    /// <exception cref="ImageContentException">The file is no layer.</exception>
    public async Task<bool> LookInAsync(string layer, CancellationToken cancellationToken)
    {
        try
        {
            await using var file = File.OpenRead(layer);
            await using var unpacked = Unpacked(file);
            await using var tar = new TarReader(unpacked);
            return await LookAsync(tar, cancellationToken);
        }
        catch (Exception e) when (e is InvalidDataException or EndOfStreamException or ZstdException)
        {
            throw new ImageContentException($"a layer of it can't be read: {e.Message}. Push the image again.", e);
        }
    }

    private async Task<bool> LookAsync(TarReader tar, CancellationToken cancellationToken)
    {
        var (best, hidden) = (_left.Count, new HashSet<string>(StringComparer.Ordinal));
        while (await StrictTar.NextEntryAsync(tar, cancellationToken) is { } entry)
        {
            var path = "/" + string.Join('/', entry.Name.Split('/', StringSplitOptions.RemoveEmptyEntries).Where(part => part != "."));
            var rank = _left.IndexOf(path);
            if (rank < 0)
            {
                hidden.UnionWith(_left.Where(candidate => Hides(path, candidate)));
            }
            else if (entry.EntryType is not (TarEntryType.RegularFile or TarEntryType.V7RegularFile) || entry.DataStream is null)
            {
                // A link, say: what lies below it is not meant.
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

    /// <summary>An entry of this layer takes away a file of those below.</summary>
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

    /// <summary>Told by its first bytes: media types name it in several ways.</summary>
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
