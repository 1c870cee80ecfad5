using System.Formats.Tar;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Images;
using Cpctl.NodeLocal.Registries;
using Cpctl.Updates.Releases.Oci;

namespace Cpctl.Updates.Releases.Publishing;

/// <summary>
/// Writes images as an OCI layout in a tar, with the index and its signature as two more files. Equal content gives an equal file.
/// </summary>
internal sealed class ReleaseArchiveWriter : IImageTarget
{
    public const string IndexFile = "releases/" + SignedReleaseIndex.FileName;
    public const string ImageAnnotation = "io.containerd.image.name";
    public const string ReleasesAnnotation = "dev.cpctl.releases";

    private readonly OciLayoutWriter _layout;
    private readonly string _repository;
    private readonly Dictionary<string, OciDescriptor> _images = new(StringComparer.Ordinal);

    private ReleaseArchiveWriter(OciLayoutWriter layout, string repository) => (_layout, _repository) = (layout, repository);

    /// <param name="path">The archive, which appears only once it is complete.</param>
    /// <param name="index">The index with its signature.</param>
    /// <param name="releases">Names of the releases whose images are added.</param>
    /// <param name="repository">The prefix of the image names, as in spec.imageRepository.</param>
    public static Task WriteAsync(
        string path,
        SignedReleaseIndex index,
        IEnumerable<string> releases,
        string repository,
        Func<IImageTarget, Task> addImages,
        CancellationToken cancellationToken
    ) =>
        AtomicFile.WriteAsync(
            path,
            FileModes.Public,
            async stream =>
            {
                await using var tar = new TarWriter(stream, TarEntryFormat.Ustar, leaveOpen: true);
                var layout = new OciLayoutWriter(tar);
                var archive = new ReleaseArchiveWriter(layout, repository);
                await layout.AddAsync(IndexFile, new MemoryStream(index.Content), cancellationToken);
                await layout.AddAsync(IndexFile + SignedReleaseIndex.SignatureSuffix, index.Signature, cancellationToken);
                await addImages(archive);
                await layout.CompleteAsync(archive.Layout(releases), cancellationToken);
            },
            _ => Task.CompletedTask
        );

    public Task<bool> HasBlobAsync(string name, OciDescriptor blob, CancellationToken cancellationToken) =>
        Task.FromResult(_layout.HasBlob(blob.Digest));

    public Task WriteBlobAsync(string name, OciDescriptor blob, Stream content, CancellationToken cancellationToken) =>
        _layout.AddBlobAsync(blob.Digest, content, cancellationToken);

    public Task WriteManifestAsync(string name, OciManifest manifest, string? tag, CancellationToken cancellationToken)
    {
        if (tag is not null)
        {
            // Also name the image by its digest, because containerd finds a pinned image only by such a name.
            var repository = ImageName.Repository(CoreDnsReleases.PathOf(_repository.TrimEnd('/'), name, tag));
            _images[$"{repository}:{tag}"] = _images[$"{repository}@{manifest.Self.Digest}"] = manifest.Self;
        }

        return WriteBlobAsync(name, manifest.Self, new MemoryStream(manifest.Content), cancellationToken);
    }

    private string Layout(IEnumerable<string> releases)
    {
        var manifests = new JsonArray();
        foreach (var (name, image) in _images)
        {
            var entry = image.ToJson();
            entry["annotations"] = new JsonObject { [ImageAnnotation] = name, ["org.opencontainers.image.ref.name"] = name };
            manifests.Add((JsonNode)entry);
        }

        return new JsonObject
        {
            ["schemaVersion"] = 2,
            ["manifests"] = manifests,
            ["annotations"] = new JsonObject { [ReleasesAnnotation] = string.Join(',', releases) },
        }.ToJsonString();
    }
}
