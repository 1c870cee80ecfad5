using System.Net;
using Cpctl.Api.Contract;
using Cpctl.Updates.Releases.Oci;

namespace Cpctl.Updates.Releases.Publishing;

/// <summary>An image of a release in a source, with all its architectures.</summary>
/// <param name="Image">The requested image.</param>
/// <param name="Source">Where its blobs are.</param>
/// <param name="Manifests">The manifests, children first, so the image's own is last. Empty if an optional image is absent.</param>
internal sealed record ResolvedReleaseImage(ReleaseImage Image, IImageSource Source, IReadOnlyList<OciManifest> Manifests)
{
    /// <summary>The maximum nesting of manifests. A list may contain another list, but real images go no deeper.</summary>
    private const int MostLevels = 3;

    /// <summary>The maximum number of manifests, which are all kept in memory. An image has one or two per architecture.</summary>
    private const int MostManifests = 64;

    public ReleaseImageReport Report =>
        new(
            $"{Image.Component}:{Image.Tag}",
            Manifests is [.., var own] ? own.Self.Digest : null,
            Blobs.Sum(blob => blob.Size),
            Image.Pin is not null
        );

    private IEnumerable<OciDescriptor> Blobs =>
        Manifests.SelectMany(manifest => manifest.Blobs).DistinctBy(blob => blob.Digest, StringComparer.Ordinal);

    /// <exception cref="CpctlException">The source lacks an image that is not optional, or has a damaged one.</exception>
    public static async Task<IReadOnlyList<ResolvedReleaseImage>> FindAsync(
        IEnumerable<ReleaseImage> images,
        IImageSource source,
        CancellationToken cancellationToken
    )
    {
        var found = new List<ResolvedReleaseImage>();
        foreach (var image in images.Distinct())
        {
            var manifests = new List<OciManifest>();
            if (await OwnManifestAsync(image, source, cancellationToken) is { } own)
                await AddAsync(own, level: 1);
            found.Add(new(image, source, manifests));

            async Task AddAsync(OciManifest manifest, int level)
            {
                if (level > MostLevels || manifests.Count >= MostManifests)
                    throw OciDescriptor.Damaged(source.Describe(image.Component), "its manifest leads to too many others");
                foreach (var part in manifest.Manifests)
                {
                    var below = await source.ManifestAsync(image.Component, part.Digest, cancellationToken);
                    await AddAsync(
                        below ?? throw OciDescriptor.Damaged(source.Describe(image.Component), $"its part {part.Digest} is missing"),
                        level + 1
                    );
                }

                manifests.Add(manifest);
            }
        }

        return found;
    }

    /// <summary>
    /// Copies the image to the target, skipping blobs that the target already has. Each blob is verified in a temporary file first.
    /// </summary>
    /// <param name="target">The destination; null to only verify the image.</param>
    public async Task CopyAsync(IImageTarget? target, CancellationToken cancellationToken)
    {
        await using var content = new FileStream(
            Path.GetTempFileName(),
            FileMode.Open,
            FileAccess.ReadWrite,
            FileShare.None,
            bufferSize: 0,
            FileOptions.DeleteOnClose
        );
        foreach (var blob in Blobs)
        {
            if (target is not null && await target.HasBlobAsync(Image.Component, blob, cancellationToken))
                continue;
            await Source.ReadBlobAsync(Image.Component, blob, content, cancellationToken);
            if (target is not null)
                await target.WriteBlobAsync(Image.Component, blob, content, cancellationToken);
        }

        for (var i = 0; target is not null && i < Manifests.Count; i++)
            await target.WriteManifestAsync(Image.Component, Manifests[i], i == Manifests.Count - 1 ? Image.Tag : null, cancellationToken);
    }

    private static async Task<OciManifest?> OwnManifestAsync(ReleaseImage image, IImageSource source, CancellationToken cancellationToken)
    {
        try
        {
            var manifest = await source.ManifestAsync(image.Component, image.Pin ?? image.Tag, cancellationToken);
            return manifest is not null || image.IsOptional
                ? manifest
                : throw new CpctlException(
                    ExitCode.Failed,
                    $"{source.Describe(image.Component)} has no image {image.Tag}",
                    image.Pin is null ? "no image has this tag" : $"no image has the digest {image.Pin}, which the release pins",
                    "Check the versions of the release, and where you take its images from."
                );
        }
        catch (CpctlException e)
            when (image.IsOptional
                && e.InnerException is HttpRequestException { StatusCode: HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden }
            )
        {
            return null; // Many registries deny access to a repository that does not exist.
        }
    }
}
