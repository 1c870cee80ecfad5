using System.Formats.Tar;
using System.Text;
using System.Text.Json;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Images;
using Cpctl.Updates.Releases.Oci;

namespace Cpctl.Updates.Releases.Publishing;

/// <summary>Reads what <see cref="ReleaseArchiveWriter"/> wrote, in place: nothing is unpacked.</summary>
internal sealed class ReleaseArchiveReader(string path) : IReleaseIndexLocation, IImageSource
{
    private readonly Dictionary<string, (long At, long Length)> _files = new(StringComparer.Ordinal);

    /// <summary>The digests of the archive's images, by NAME:TAG.</summary>
    private readonly Dictionary<string, string> _tags = new(StringComparer.Ordinal);

    /// <summary>The names of the releases whose images the archive contains.</summary>
    public IReadOnlyList<string> Releases { get; private set; } = [];

    /// <summary>The repository prefix of the archive's image names.</summary>
    public string Repository { get; private set; } = "";

    public string Describe(string name) => $"{name} in {path}";

    /// <summary>Reads the index and locates the archive's files. Call it before any other method or property.</summary>
    public async Task<SignedReleaseIndex?> ReadAsync(CancellationToken cancellationToken)
    {
        if (!File.Exists(path))
            return null;
        try
        {
            await using var stream = File.OpenRead(path);
            await using var tar = new TarReader(stream);
            while (await TarEntryReader.NextEntryAsync(tar, cancellationToken) is { } entry)
                _files[entry.Name] = (entry.DataOffset, entry.Length);
            var layout = StrictJson.Parse(await NeededAsync(OciLayoutWriter.IndexFile));
            foreach (var image in layout?["manifests"]?.AsArray() ?? [])
            {
                if ((string?)image?["annotations"]?[ReleaseArchiveWriter.ImageAnnotation] is not { } name)
                    continue;
                var (repository, tagged) = (name[..name.LastIndexOf('/')], name[(name.LastIndexOf('/') + 1)..]);
                _tags[tagged] = OciDescriptor.Read(image).Digest;

                // Derive the repository prefix from any image except CoreDNS's, whose name may have an extra path segment.
                if (!tagged.StartsWith(CoreDnsReleases.Component, StringComparison.Ordinal))
                    Repository = repository;
            }

            Releases = ((string?)layout?["annotations"]?[ReleaseArchiveWriter.ReleasesAnnotation] ?? "").Split(
                ',',
                StringSplitOptions.RemoveEmptyEntries
            );
            var signature = await FileAsync(ReleaseArchiveWriter.IndexFile + SignedReleaseIndex.SignatureSuffix, cancellationToken);
            return new(await NeededAsync(ReleaseArchiveWriter.IndexFile), Encoding.UTF8.GetString(signature ?? []));
        }
        catch (Exception e)
            when (e
                    is EndOfStreamException
                        or InvalidDataException
                        or FormatException
                        or JsonException
                        or InvalidOperationException
                        or ArgumentException
                        or NotSupportedException
                        or OverflowException
            )
        {
            throw OciDescriptor.Damaged(path, $"it is not a complete archive of releases: {e.Message}", e);
        }

        async Task<byte[]> NeededAsync(string name) =>
            await FileAsync(name, cancellationToken) ?? throw new InvalidDataException($"it has no {name}");
    }

    public async Task<OciManifest?> ManifestAsync(string name, string reference, CancellationToken cancellationToken) =>
        (OciDescriptor.IsDigest(reference) ? reference : _tags.GetValueOrDefault($"{name}:{reference}")) is { } digest
        && await FileAsync(OciLayoutWriter.FileOf(digest), cancellationToken) is { } content
            ? OciManifest.Read(Describe(name), digest, content)
            : null;

    public async Task ReadBlobAsync(string name, OciDescriptor blob, Stream target, CancellationToken cancellationToken)
    {
        if (!_files.TryGetValue(OciLayoutWriter.FileOf(blob.Digest), out var file))
            throw OciDescriptor.Damaged(Describe(name), $"its part {blob.Digest} is missing");
        await CopyAsync(file, target, cancellationToken);
        await blob.VerifyAsync(Describe(name), target, cancellationToken);
    }

    /// <exception cref="CpctlException">The file is too large for an index or a manifest (exit code 3).</exception>
    private async Task<byte[]?> FileAsync(string name, CancellationToken cancellationToken)
    {
        if (!_files.TryGetValue(name, out var file))
            return null;
        if (file.Length > OciManifest.LargestBytes)
            throw OciDescriptor.Damaged(path, $"{name} in it has {file.Length} bytes");
        using var content = new MemoryStream();
        await CopyAsync(file, content, cancellationToken);
        return content.ToArray();
    }

    private async Task CopyAsync((long At, long Length) file, Stream target, CancellationToken cancellationToken)
    {
        await using var stream = File.OpenRead(path);
        stream.Position = file.At;
        target.SetLength(0);
        var buffer = new byte[64 << 10];
        while (
            await stream.ReadAsync(buffer.AsMemory(0, (int)Math.Min(buffer.Length, file.Length - target.Position)), cancellationToken)
                is > 0
                    and var length
        )
        {
            await target.WriteAsync(buffer.AsMemory(0, length), cancellationToken);
        }
    }
}
