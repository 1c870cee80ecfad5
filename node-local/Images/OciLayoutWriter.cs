using System.Formats.Tar;
using System.Text;

namespace Cpctl.NodeLocal.Images;

/// <summary>
/// Writes the files of an OCI image layout into a tar. The tar is reproducible: its entries have no timestamps, and use the ustar format,
/// because .NET writes the process id into the headers of the pax format.
/// </summary>
public sealed class OciLayoutWriter(TarWriter tar)
{
    public const string IndexFile = "index.json";

    private readonly HashSet<string> _written = new(StringComparer.Ordinal);

    public static string FileOf(string digest) => "blobs/" + digest.Replace(':', '/');

    public bool HasBlob(string digest) => _written.Contains(digest);

    /// <summary>Adds a blob unless it is there already, since images may share one.</summary>
    public Task AddBlobAsync(string digest, Stream content, CancellationToken cancellationToken) =>
        _written.Add(digest) ? AddAsync(FileOf(digest), content, cancellationToken) : Task.CompletedTask;

    /// <summary>Completes the layout. The index is written last, so that any truncated archive lacks it.</summary>
    public async Task CompleteAsync(string index, CancellationToken cancellationToken)
    {
        await AddAsync("oci-layout", """{"imageLayoutVersion":"1.0.0"}""", cancellationToken);
        await AddAsync(IndexFile, index, cancellationToken);
    }

    public Task AddAsync(string name, string text, CancellationToken cancellationToken) =>
        AddAsync(name, new MemoryStream(Encoding.UTF8.GetBytes(text)), cancellationToken);

    public Task AddAsync(string name, Stream content, CancellationToken cancellationToken) =>
        tar.WriteEntryAsync(
            new UstarTarEntry(TarEntryType.RegularFile, name) { ModificationTime = DateTimeOffset.UnixEpoch, DataStream = content },
            cancellationToken
        );
}
