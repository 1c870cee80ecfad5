using System.Text;

namespace Cpctl.NodeLocal.Cri;

/// <summary>
/// Reads container logs in the CRI's format: <c>2016-10-06T00:17:09.669794202Z stdout F text</c>. P instead of F marks a partial line.
/// </summary>
public static class ContainerLog
{
    /// <summary>How much of a log's end is read: enough for the last lines of any component, without reading gigabytes.</summary>
    private const int TailBytes = 256 * 1024;

    /// <summary>The last <paramref name="count"/> lines, oldest first, without the CRI's prefix. A missing file gives none.</summary>
    public static IReadOnlyList<string> ReadLastLines(string path, int count)
    {
        if (count <= 0 || !File.Exists(path))
            return [];

        using var stream = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
        var skipped = stream.Length > TailBytes;
        if (skipped)
            stream.Seek(-TailBytes, SeekOrigin.End);

        using var reader = new StreamReader(stream);
        if (skipped)
        {
            _ = reader.ReadLine(); // Skips the first line, which is probably partial.
        }

        return Join(reader).TakeLast(count).ToList();
    }

    /// <summary>
    /// Reads a log's lines, treating zero bytes as line ends. After a power cut, a log has zeros in place of what had not reached the disk,
    /// line ends included.
    /// </summary>
    private static IEnumerable<string> Lines(StreamReader reader)
    {
        while (reader.ReadLine() is { } line)
        {
            foreach (var intact in line.Split('\0', StringSplitOptions.RemoveEmptyEntries))
                yield return intact;
        }
    }

    private static IEnumerable<string> Join(StreamReader reader)
    {
        // Collect partial lines per stream, because stdout and stderr are interleaved in one file.
        var partial = new Dictionary<string, StringBuilder>(StringComparer.Ordinal);
        foreach (var line in Lines(reader))
        {
            var parts = line.Split(' ', 4);
            if (parts.Length < 4)
            {
                yield return line;
                continue;
            }

            var (source, isPartial, text) = (parts[1], parts[2].Split(':')[0] == "P", parts[3]);
            if (!partial.TryGetValue(source, out var begun))
                partial[source] = begun = new StringBuilder();

            begun.Append(text);
            if (!isPartial)
            {
                yield return begun.ToString();
                begun.Clear();
            }
        }

        foreach (var unfinished in partial.Values.Where(text => text.Length > 0))
            yield return unfinished.ToString();
    }
}
