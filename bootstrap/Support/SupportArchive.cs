using System.Formats.Tar;
using System.Globalization;
using System.IO.Compression;
using System.Text;
using Cpctl.Cluster.Redacting;
using Cpctl.NodeLocal;

namespace Cpctl.Bootstrap.Support;

/// <summary>
/// Writes a support archive, a compressed tar file. All text is redacted. An item that can't be collected is skipped and listed in the
/// index at the end. Not thread-safe.
/// </summary>
internal sealed class SupportArchive : IAsyncDisposable
{
    internal const string Index = "index.txt";

    private const int MostEntries = 10_000;
    private const int MostFullEntries = 64;

    private readonly GZipStream _compressed;
    private readonly TarWriter _tar;
    private readonly TextRedactor _redaction;
    private readonly DateTimeOffset _now;
    private readonly List<string> _contents = [];
    private readonly List<string> _missing = [];

    public SupportArchive(Stream output, TextRedactor redaction, DateTimeOffset now)
    {
        _compressed = new GZipStream(output, CompressionLevel.Optimal, leaveOpen: true);
        _tar = new TarWriter(_compressed, TarEntryFormat.Pax, leaveOpen: true);
        _redaction = redaction;
        _now = now;
    }

    /// <summary>One line for each item that could not be collected, with the reason.</summary>
    public IReadOnlyList<string> Missing => _missing;

    public bool IsEmpty => _contents.Count == 0;

    /// <summary>
    /// Adds the text from <paramref name="make"/> to the support archive, redacted. On any error, lists the file as missing instead.
    /// </summary>
    public Task TryAddAsync(string path, Func<Task<string>> make, CancellationToken cancellationToken) =>
        TryAddAsync(path, async redact => redact(await make()), cancellationToken);

    /// <param name="make">Builds the text and redacts its values with the given function; redacting the whole file would break it.</param>
    public async Task TryAddAsync(string path, Func<Func<string, string>, Task<string>> make, CancellationToken cancellationToken)
    {
        string text;
        try
        {
            text = await make(_redaction.Apply);
        }
        catch (Exception e) when (!cancellationToken.IsCancellationRequested)
        {
            // Record the failure and continue, because a support archive is needed most when parts of the cluster are broken.
            RecordMissing(path, e);
            return;
        }

        await WriteAsync(path, text, cancellationToken);
    }

    public void RecordMissing(string path, Exception error) => _missing.Add($"{path}: {error.Message.ReplaceLineEndings(" ")}");

    /// <summary>
    /// Copies the files of another node's support archive into this archive. Each file's path must start with <paramref name="folder"/>;
    /// only the node's index file is at the top level, and is copied into that folder.
    /// </summary>
    /// <param name="archive">The archive that the node sent.</param>
    /// <param name="folder">The node's folder in this archive.</param>
    /// <param name="mostBytesOfEntry">The size limit of one entry.</param>
    /// <exception cref="InvalidDataException">The archive is malformed, has entries outside its folder, or exceeds the size
    /// limits.</exception>
    public async Task MergeAsync(Stream archive, string folder, long mostBytesOfEntry, CancellationToken cancellationToken)
    {
        await using var plain = new GZipStream(archive, CompressionMode.Decompress, leaveOpen: true);
        await using var tar = new TarReader(plain, leaveOpen: true);
        var (entries, left) = (0, MostFullEntries * mostBytesOfEntry);
        while (await TarEntryReader.NextEntryAsync(tar, cancellationToken) is { } entry)
        {
            // Guard against a decompression bomb: a few compressed kilobytes can expand to gigabytes.
            left -= entry.Length;
            if (++entries > MostEntries || left < 0 || entry.Length > mostBytesOfEntry)
            {
                throw new InvalidDataException(
                    string.Create(
                        CultureInfo.InvariantCulture,
                        $"it is larger than a node's part can be: {entry.Name} is number {entries}, with {entry.Length / 1e6:0} MB"
                    )
                );
            }

            var path = entry.Name == Index ? $"{folder}/{Index}" : entry.Name;
            if (!path.StartsWith($"{folder}/", StringComparison.Ordinal) || path.Contains("..", StringComparison.Ordinal))
                throw new InvalidDataException($"it holds {entry.Name}, which does not belong to {folder}");

            using var reader = new StreamReader(entry.DataStream ?? Stream.Null, leaveOpen: true);
            await TryAddAsync(path, () => reader.ReadToEndAsync(cancellationToken), cancellationToken);
        }
    }

    /// <summary>Writes the support archive's index file. Nothing may be added afterwards.</summary>
    public async Task FinishAsync(string heading, CancellationToken cancellationToken)
    {
        string[] missing = _missing.Count == 0 ? ["Nothing is missing."] : ["Missing:", .. _missing.Select(line => $"  {line}")];
        await WriteAsync(
            Index,
            _redaction.Apply(string.Join('\n', [heading, "", .. missing, "", "Contents:", .. _contents.Select(path => $"  {path}"), ""])),
            cancellationToken
        );
    }

    public async ValueTask DisposeAsync()
    {
        await _tar.DisposeAsync();
        await _compressed.DisposeAsync();
    }

    private async Task WriteAsync(string path, string text, CancellationToken cancellationToken)
    {
        using var content = new MemoryStream(Encoding.UTF8.GetBytes(text));
        var entry = new PaxTarEntry(TarEntryType.RegularFile, path)
        {
            DataStream = content,
            Mode = UnixFileMode.UserRead | UnixFileMode.UserWrite,
            ModificationTime = _now,
        };
        await _tar.WriteEntryAsync(entry, cancellationToken);
        _contents.Add(path);
    }
}
