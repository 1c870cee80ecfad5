using System.Formats.Tar;
using System.IO.Compression;
using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Cpctl.NodeLocal.Images;

namespace Cpctl.Dev.Tests.Images;

[Trait("Category", "Unit")]
public sealed class OciArchiveWriterTests : IDisposable
{
    private readonly DirectoryInfo _folder = TemporaryFolder.Create();

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public async Task WriteAsync_OneProgram_EveryBlobIsNamedByItsHashAndFoundFromTheIndex()
    {
        var blobs = await ReadAsync(await WriteAsync("archive.tar"));
        foreach (var (name, content) in blobs.Where(blob => blob.Key.StartsWith("blobs/", StringComparison.Ordinal)))
            Assert.Equal(name["blobs/sha256/".Length..], Convert.ToHexStringLower(SHA256.HashData(content)));

        var descriptor = JsonNode.Parse(blobs["index.json"])!["manifests"]![0]!;
        Assert.Equal("cpctl.local/thing:1", (string?)descriptor["annotations"]!["io.containerd.image.name"]);
        var manifest = Follow(blobs, descriptor);
        var config = Follow(blobs, manifest["config"]!);
        Assert.Equal("/bin/thing", (string?)config["config"]!["Entrypoint"]![0]);
        Assert.Equal((string?)manifest["layers"]![0]!["digest"], (string?)config["rootfs"]!["diff_ids"]![0]);
    }

    [Fact]
    public async Task WriteAsync_SeveralArchitectures_AreOneImageByOneDigest()
    {
        var path = Path.Combine(_folder.FullName, "both.tar");
        var recipe = await RecipeAsync() with
        {
            IsCompressed = true,
            Labels = new Dictionary<string, string> { ["b"] = "2", ["a"] = "1" },
        };
        var digest = await OciArchiveWriter.WriteAsync(
            [.. MachineArchitecture.All.Select(architecture => recipe with { Architecture = architecture })],
            path,
            TestContext.Current.CancellationToken
        );

        var blobs = await ReadAsync(path);
        var descriptor = Assert.Single(JsonNode.Parse(blobs["index.json"])!["manifests"]!.AsArray())!;
        Assert.Equal(digest, (string?)descriptor["digest"]);
        var manifests = Follow(blobs, descriptor)["manifests"]!.AsArray();
        Assert.Equal(["amd64", "arm64"], manifests.Select(manifest => (string?)manifest!["platform"]!["architecture"]));
        var image = Follow(blobs, manifests[1]!);
        var config = Follow(blobs, image["config"]!);
        Assert.Equal("arm64", (string?)config["architecture"]);
        Assert.Equal("""{"a":"1","b":"2"}""", config["config"]!["Labels"]!.ToJsonString());

        // The configuration names layers as they are unpacked.
        var layer = blobs["blobs/" + ((string)image["layers"]![0]!["digest"]!).Replace(':', '/')];
        await using var unpacked = new GZipStream(new MemoryStream(layer), CompressionMode.Decompress);
        var unpackedDigest =
            "sha256:" + Convert.ToHexStringLower(await SHA256.HashDataAsync(unpacked, TestContext.Current.CancellationToken));
        Assert.Equal((string?)config["rootfs"]!["diff_ids"]![0], unpackedDigest);
    }

    /// <summary>Not even the number of the process that wrote it makes a difference, as it does in the headers of pax.</summary>
    [Fact]
    public async Task WriteAsync_SameContentTwice_GivesTheSameBytes()
    {
        var first = await File.ReadAllBytesAsync(await WriteAsync("first.tar"), TestContext.Current.CancellationToken);
        Assert.Equal(first, await File.ReadAllBytesAsync(await WriteAsync("second.tar"), TestContext.Current.CancellationToken));
        Assert.DoesNotContain("PaxHeaders", System.Text.Encoding.Latin1.GetString(first), StringComparison.Ordinal);
    }

    private async Task<string> WriteAsync(string name)
    {
        var path = Path.Combine(_folder.FullName, name);
        await OciArchiveWriter.WriteAsync(await RecipeAsync(), path, TestContext.Current.CancellationToken);
        return path;
    }

    private async Task<ImageBuildSpec> RecipeAsync()
    {
        var program = Path.Combine(_folder.FullName, "thing");
        await File.WriteAllTextAsync(program, "#!/bin/sh\n", TestContext.Current.CancellationToken);
        return new ImageBuildSpec(
            "cpctl.local/thing:1",
            [
                [new ImageFile(program, "/bin/thing")],
            ],
            ["/bin/thing"]
        );
    }

    private static JsonNode Follow(SortedDictionary<string, byte[]> blobs, JsonNode descriptor) =>
        JsonNode.Parse(blobs["blobs/sha256/" + ((string)descriptor["digest"]!)["sha256:".Length..]])!;

    private static async Task<SortedDictionary<string, byte[]>> ReadAsync(string path)
    {
        var blobs = new SortedDictionary<string, byte[]>(StringComparer.Ordinal);
        await using var stream = File.OpenRead(path);
        await using var tar = new TarReader(stream);
        while (await tar.GetNextEntryAsync(copyData: true, TestContext.Current.CancellationToken) is { } entry)
        {
            using var content = new MemoryStream();
            if (entry.DataStream is not null)
                await entry.DataStream.CopyToAsync(content, TestContext.Current.CancellationToken);
            blobs.Add(entry.Name, content.ToArray());
        }
        return blobs;
    }
}
