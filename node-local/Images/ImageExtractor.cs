using System.Security.Cryptography;
using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.NodeLocal.Images;

/// <summary>Extracts single files from an image. Every manifest and layer is verified against its digest before it is parsed.</summary>
/// <param name="architecture">This machine's architecture, as images name it.</param>
public sealed class ImageExtractor(IImageContentReader content, string architecture)
{
    /// <summary>The size limit of a manifest, which needs only a few hundred bytes per layer.</summary>
    private const long LargestManifest = 4 << 20;

    /// <summary>The size limit of a layer; about ten times the size of a kubelet.</summary>
    private const long LargestLayer = 2L << 30;

    /// <summary>How many image indexes and manifests are read, at most, to find the layers. Real images nest at most two indexes.</summary>
    private const int MostIndexes = 3;

    /// <summary>
    /// Extracts a file from an image to <paramref name="target"/>, with mode 0755. It takes the first of the candidate paths that it finds.
    /// </summary>
    /// <param name="image">The image's name as the container runtime stores it, or its id.</param>
    /// <param name="candidates">Absolute paths in the image, the preferred one first.</param>
    /// <param name="target">Created atomically. Its directory holds temporary layer files in the meantime.</param>
    /// <exception cref="ImageContentException">The image has none of the candidate paths, or is damaged.</exception>
    public async Task TakeAsync(string image, IReadOnlyList<string> candidates, string target, CancellationToken cancellationToken)
    {
        var layers = await LayersAsync(await content.TargetAsync(image, cancellationToken), cancellationToken);
        DirectoryCreator.Ensure(Path.GetDirectoryName(target)!);
        var (layer, found) = ($"{target}.layer", $"{target}.found");
        try
        {
            // Search the layers from the top, because upper layers hide files of lower ones.
            var search = new ImageLayerFileFinder(candidates, found);
            foreach (var digest in layers.Reverse())
            {
                await using (var file = File.Create(layer))
                    await ReadAsync(digest, file, LargestLayer, cancellationToken);
                if (!await search.SearchAsync(layer, cancellationToken))
                    continue;
                AtomicFile.Copy(found, target, FileModes.PublicDirectory);
                return;
            }
        }
        finally
        {
            File.Delete(layer);
            File.Delete(found);
        }

        throw new ImageContentException(
            $"it has no file {string.Join(" or ", candidates)}. `cpctl images build-kubelet` makes an image that has it."
        );
    }

    /// <summary>Returns the digests of an image's layers, the lowest first.</summary>
    private async Task<IReadOnlyList<string>> LayersAsync(string digest, CancellationToken cancellationToken)
    {
        try
        {
            for (var i = 0; i < MostIndexes; i++)
            {
                using var text = new MemoryStream();
                await ReadAsync(digest, text, LargestManifest, cancellationToken);
                var manifest = StrictJson.Parse(text.ToArray());
                if (manifest?["layers"] is JsonArray layers)
                    return [.. layers.Select(DigestOf)];
                digest = DigestOf(
                    (manifest?["manifests"] as JsonArray)?.FirstOrDefault(IsForThisMachine)
                        ?? throw new ImageContentException(
                            $"it is not for machines of the architecture {architecture}. Choose another image."
                        )
                );
            }
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException or ArgumentException or FormatException)
        {
            throw new ImageContentException($"its manifest {digest} can't be read: {e.Message}. Push the image again.", e);
        }

        throw new ImageContentException($"its manifest {digest} leads to too many others. Push the image again.");
    }

    private bool IsForThisMachine(JsonNode? manifest) =>
        (string?)manifest?["platform"]?["architecture"] == architecture && (string?)manifest?["platform"]?["os"] == "linux";

    private static string DigestOf(JsonNode? descriptor) =>
        (string?)descriptor?["digest"] ?? throw new FormatException("a part of the image has no digest");

    private async Task ReadAsync(string digest, Stream target, long limit, CancellationToken cancellationToken)
    {
        using var hash = SHA256.Create();
        await using var limited = ByteCallbackStream.Limited(target, limit, () =>
            new ImageContentException($"a part of it is larger than {limit >> 20} MB. Choose another image.")
        );
        await using (var hashed = new CryptoStream(limited, hash, CryptoStreamMode.Write, leaveOpen: true))
            await content.ReadAsync(digest, hashed, cancellationToken);
        var found = $"sha256:{Convert.ToHexStringLower(hash.Hash!)}";
        if (found != digest)
        {
            throw new ImageContentException(
                $"a part of it is damaged: {digest} has the digest {found}. Remove the image and pull it again."
            );
        }
    }
}
