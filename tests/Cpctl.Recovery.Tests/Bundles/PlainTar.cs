using System.Formats.Tar;

namespace Cpctl.Recovery.Tests.Bundles;

/// <summary>Reads and writes tar archives in memory, without the product's code.</summary>
internal static class PlainTar
{
    private static readonly DateTimeOffset Modified = new(2026, 1, 2, 3, 4, 5, TimeSpan.Zero);

    public static OrderedDictionary<string, byte[]> Files(byte[] archive)
    {
        using var tar = new TarReader(new MemoryStream(archive));
        var files = new OrderedDictionary<string, byte[]>(StringComparer.Ordinal);
        while (tar.GetNextEntry(copyData: true) is { } entry)
        {
            using var content = new MemoryStream();
            entry.DataStream?.CopyTo(content);
            files[entry.Name] = content.ToArray();
        }

        return files;
    }

    public static byte[] Of(IEnumerable<(string Name, byte[] Content)> files)
    {
        using var output = new MemoryStream();
        using (var tar = new TarWriter(output, TarEntryFormat.Pax, leaveOpen: true))
        {
            foreach (var (name, content) in files)
            {
                var data = new MemoryStream(content);
                tar.WriteEntry(new PaxTarEntry(TarEntryType.RegularFile, name) { DataStream = data, ModificationTime = Modified });
            }
        }

        return output.ToArray();
    }
}
