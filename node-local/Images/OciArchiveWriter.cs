using System.Formats.Tar;
using System.IO.Compression;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;

namespace Cpctl.NodeLocal.Images;

/// <summary>
/// Writes an image as a tar file in the OCI layout, which `ctr images import` reads. It needs no container engine or registry. The same
/// content always produces the same file.
/// </summary>
public sealed class OciArchiveWriter
{
    private const string Index = "application/vnd.oci.image.index.v1+json";
    private const string Manifest = "application/vnd.oci.image.manifest.v1+json";
    private const string Config = "application/vnd.oci.image.config.v1+json";
    private const string Layer = "application/vnd.oci.image.layer.v1.tar";

    private readonly OciLayoutWriter _layout;
    private readonly string _work;
    private readonly CancellationToken _cancellation;

    private OciArchiveWriter(TarWriter tar, string work, CancellationToken cancellationToken) =>
        (_layout, _work, _cancellation) = (new OciLayoutWriter(tar), work, cancellationToken);

    /// <summary>Writes <paramref name="path"/> atomically.</summary>
    public static Task<string> WriteAsync(ImageBuildSpec recipe, string path, CancellationToken cancellationToken) =>
        WriteAsync([recipe], path, cancellationToken);

    /// <summary>Writes a multi-architecture image. The recipes share one name, and each has a different architecture.</summary>
    /// <returns>The image's digest, which stays the same when the image is pushed to a registry.</returns>
    public static async Task<string> WriteAsync(IReadOnlyList<ImageBuildSpec> recipes, string path, CancellationToken cancellationToken)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        var work = Directory.CreateDirectory($"{path}.{Guid.NewGuid():N}");
        try
        {
            var archive = Path.Combine(work.FullName, "archive");
            string digest;
            await using (var stream = File.Create(archive))
            await using (var tar = new TarWriter(stream, TarEntryFormat.Ustar))
                digest = await new OciArchiveWriter(tar, work.FullName, cancellationToken).WriteAsync(recipes);
            File.Move(archive, path, overwrite: true);
            return digest;
        }
        finally
        {
            work.Delete(recursive: true);
        }
    }

    private async Task<string> WriteAsync(IReadOnlyList<ImageBuildSpec> recipes)
    {
        var manifests = new JsonArray();
        foreach (var recipe in recipes)
            manifests.Add((JsonNode)await AddImageAsync(recipe));
        var image =
            manifests.Count == 1
                ? manifests[0]!.DeepClone()
                : await AddBlobAsync(
                    new JsonObject
                    {
                        ["schemaVersion"] = 2,
                        ["mediaType"] = Index,
                        ["manifests"] = manifests,
                    },
                    Index
                );
        image["annotations"] = new JsonObject
        {
            ["io.containerd.image.name"] = recipes[0].Name,
            ["org.opencontainers.image.ref.name"] = recipes[0].Name[(recipes[0].Name.LastIndexOf(':') + 1)..],
        };
        var digest = image["digest"]!.GetValue<string>();
        await _layout.CompleteAsync(
            new JsonObject { ["schemaVersion"] = 2, ["manifests"] = new JsonArray(image) }.ToJsonString(),
            _cancellation
        );
        return digest;
    }

    private async Task<JsonObject> AddImageAsync(ImageBuildSpec recipe)
    {
        var layers = new JsonArray();
        var layerIds = new JsonArray();
        foreach (var files in recipe.Layers)
        {
            var layer = Path.Combine(_work, $"layer-{layers.Count}");
            await using (var stream = File.Create(layer))
                await LayerWriter.WriteAsync(files, stream, _cancellation);
            layerIds.Add((JsonNode)await DigestAsync(layer));
            layers.Add(
                (JsonNode)(
                    recipe.IsCompressed
                        ? await AddBlobFileAsync(await CompressAsync(layer), Layer + "+gzip")
                        : await AddBlobFileAsync(layer, Layer)
                )
            );
            File.Delete(layer);
        }
        var config = await AddBlobAsync(ConfigOf(recipe, layerIds), Config);
        var manifest = await AddBlobAsync(
            new JsonObject
            {
                ["schemaVersion"] = 2,
                ["mediaType"] = Manifest,
                ["config"] = config,
                ["layers"] = layers,
            },
            Manifest
        );
        manifest["platform"] = new JsonObject { ["architecture"] = recipe.Architecture.Name, ["os"] = "linux" };
        return manifest;
    }

    private async Task<string> CompressAsync(string layer)
    {
        var path = layer + ".gz";
        await using var source = File.OpenRead(layer);
        await using var target = File.Create(path);
        await using var gzip = new GZipStream(target, CompressionLevel.SmallestSize);
        await source.CopyToAsync(gzip, _cancellation);
        return path;
    }

    private static JsonObject ConfigOf(ImageBuildSpec recipe, JsonArray layerIds) =>
        new()
        {
            ["architecture"] = recipe.Architecture.Name,
            ["os"] = "linux",
            ["config"] = new JsonObject
            {
                ["Env"] = new JsonArray([.. recipe.Environment.Select(text => JsonValue.Create(text))]),
                ["Entrypoint"] = new JsonArray([.. recipe.Entrypoint.Select(text => JsonValue.Create(text))]),
                ["WorkingDir"] = "/",
                ["Labels"] = new JsonObject(
                    recipe
                        .Labels.OrderBy(label => label.Key, StringComparer.Ordinal)
                        .Select(label => KeyValuePair.Create(label.Key, (JsonNode?)label.Value))
                ),
            },
            ["rootfs"] = new JsonObject { ["type"] = "layers", ["diff_ids"] = layerIds },
        };

    private async Task<JsonObject> AddBlobFileAsync(string path, string type)
    {
        var digest = await DigestAsync(path);
        await using var stream = File.OpenRead(path);
        await _layout.AddBlobAsync(digest, stream, _cancellation);
        return Descriptor(type, digest, stream.Length);
    }

    private async Task<string> DigestAsync(string path)
    {
        await using var stream = File.OpenRead(path);
        return "sha256:" + Convert.ToHexStringLower(await SHA256.HashDataAsync(stream, _cancellation));
    }

    private async Task<JsonObject> AddBlobAsync(JsonObject content, string type)
    {
        var bytes = Encoding.UTF8.GetBytes(content.ToJsonString());
        var digest = "sha256:" + Convert.ToHexStringLower(SHA256.HashData(bytes));
        await _layout.AddBlobAsync(digest, new MemoryStream(bytes), _cancellation);
        return Descriptor(type, digest, bytes.Length);
    }

    private static JsonObject Descriptor(string type, string digest, long size) =>
        new()
        {
            ["mediaType"] = type,
            ["digest"] = digest,
            ["size"] = size,
        };
}
