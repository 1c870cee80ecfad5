using System.Formats.Tar;
using System.IO.Compression;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Cpctl.Api.Tests.Testing;
using Cpctl.NodeLocal.Images;
using ZstdSharp;

namespace Cpctl.NodeLocal.Tests.Images;

[Trait("Category", "Unit")]
public sealed class ImageExtractorTests : IImageContentReader, IDisposable
{
    private static readonly string[] Places = ["/usr/local/bin/kubelet", "/usr/bin/kubelet"];

    private readonly TempDirectory _temp = new();
    private readonly Dictionary<string, byte[]> _blobs = new(StringComparer.Ordinal);
    private string _target = "";

    private string Taken => _temp.At("kubelets/v1/kubelet");

    public void Dispose() => _temp.Dispose();

    Task<string> IImageContentReader.TargetAsync(string name, CancellationToken cancellationToken) => Task.FromResult(_target);

    async Task IImageContentReader.ReadAsync(string digest, Stream target, CancellationToken cancellationToken) =>
        await target.WriteAsync(_blobs[digest], cancellationToken);

    /// <summary>Layers from the lowest to the highest; an entry without a text is a link.</summary>
    [Theory]
    [InlineData("one", "usr/bin/kubelet=one")]
    [InlineData("one", "./usr/local/bin/kubelet=one")]
    [InlineData("two", "usr/bin/kubelet=one", "usr/bin/kubelet=two")]
    [InlineData("two", "usr/bin/kubelet=one;usr/local/bin/kubelet=two")]
    [InlineData("two", "usr/local/bin/kubelet=two;usr/bin/kubelet=one")]
    [InlineData("one", "usr/local/bin/kubelet=two;usr/bin/kubelet=one", "usr/local/bin/.wh.kubelet=")]
    [InlineData(null, "usr/bin/kubelet=one", "usr/bin/.wh.kubelet=")]
    [InlineData(null, "usr/bin/kubelet=one", "usr/.wh.bin=")]
    [InlineData(null, "usr/bin/kubelet=one", "usr/.wh..wh..opq=")]
    [InlineData("two", "usr/bin/kubelet=one", "usr/.wh..wh..opq=;usr/bin/kubelet=two")]
    [InlineData(null, "usr/bin/kubelet=one", "usr/bin/kubelet")]
    [InlineData(null, "opt/kubelet=one")]
    public async Task TakeAsync_Layers_TheHighestHidesThoseBelow(string? expected, params string[] layers)
    {
        _target = Manifest([.. layers.Select(layer => Keep(Layer(layer)))]);

        if (expected is null)
        {
            Assert.StartsWith("it has no file /usr/local/bin/kubelet or /usr/bin/kubelet", await RefusalAsync(), StringComparison.Ordinal);
            Assert.False(File.Exists(Taken));
        }
        else
        {
            await TakeAsync();
            Assert.Equal(
                (expected, FileModes.PublicDirectory),
                (await File.ReadAllTextAsync(Taken, Cancellation), File.GetUnixFileMode(Taken))
            );
        }

        Assert.True(Directory.GetFiles(Path.GetDirectoryName(Taken)!).Length <= 1, "a layer is left");
    }

    [Theory]
    [InlineData("gzip")]
    [InlineData("zstd")]
    public async Task TakeAsync_CompressedLayer_IsRead(string kind)
    {
        using var packed = new MemoryStream();
        await using (
            Stream pack =
                kind == "gzip"
                    ? new GZipStream(packed, CompressionLevel.Fastest, leaveOpen: true)
                    : new CompressionStream(packed, leaveOpen: true)
        )
        {
            await pack.WriteAsync(Layer("usr/bin/kubelet=one"), Cancellation);
        }

        _target = Manifest([Keep(packed.ToArray())]);
        await TakeAsync();

        Assert.Equal("one", await File.ReadAllTextAsync(Taken, Cancellation));
    }

    [Fact]
    public async Task TakeAsync_SeveralArchitectures_TakesThatOfThisMachine()
    {
        var (own, other) = (Manifest([Keep(Layer("usr/bin/kubelet=own"))]), Manifest([Keep(Layer("usr/bin/kubelet=other"))]));
        _target = Index(("arm64", other), ("amd64", own));
        await TakeAsync();
        Assert.Equal("own", await File.ReadAllTextAsync(Taken, Cancellation));

        _target = Index(("arm64", other));
        Assert.Contains("architecture amd64", await RefusalAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task TakeAsync_DamagedLayer_IsNotUsed()
    {
        var digest = Keep(Layer("usr/bin/kubelet=one"));
        _target = Manifest([digest]);
        _blobs[digest] = Layer("usr/bin/kubelet=two");

        Assert.StartsWith("a part of it is damaged", await RefusalAsync(), StringComparison.Ordinal);
        Assert.False(File.Exists(Taken));
    }

    [Theory]
    [InlineData("{")]
    [InlineData("[]")]
    [InlineData("{\"layers\":[{}]}")]
    [InlineData("{\"manifests\":3}")]
    public async Task TakeAsync_DamagedManifest_IsRefused(string manifest)
    {
        _target = Keep(Encoding.UTF8.GetBytes(manifest));

        await Assert.ThrowsAsync<ImageContentException>(TakeAsync);
    }

    private Task TakeAsync() => new ImageExtractor(this, "amd64").TakeAsync("image", Places, Taken, Cancellation);

    private async Task<string> RefusalAsync() => (await Assert.ThrowsAsync<ImageContentException>(TakeAsync)).Message;

    private string Manifest(IEnumerable<string> layers) =>
        Keep(new JsonObject { ["layers"] = new JsonArray([.. layers.Select(digest => new JsonObject { ["digest"] = digest })]) });

    private string Index(params (string Architecture, string Digest)[] images) =>
        Keep(
            new JsonObject
            {
                ["manifests"] = new JsonArray([
                    .. images.Select(image => new JsonObject
                    {
                        ["digest"] = image.Digest,
                        ["platform"] = new JsonObject { ["architecture"] = image.Architecture, ["os"] = "linux" },
                    }),
                ]),
            }
        );

    private string Keep(JsonObject document) => Keep(Encoding.UTF8.GetBytes(document.ToJsonString()));

    private string Keep(byte[] blob)
    {
        var digest = $"sha256:{Convert.ToHexStringLower(SHA256.HashData(blob))}";
        _blobs[digest] = blob;
        return digest;
    }

    private static byte[] Layer(string entries)
    {
        using var layer = new MemoryStream();
        using (var tar = new TarWriter(layer, TarEntryFormat.Ustar, leaveOpen: true))
        {
            foreach (var entry in entries.Split(';').Select(entry => entry.Split('=')))
            {
                tar.WriteEntry(
                    entry.Length == 1
                        ? new UstarTarEntry(TarEntryType.SymbolicLink, entry[0]) { LinkName = "/elsewhere" }
                        : new UstarTarEntry(TarEntryType.RegularFile, entry[0])
                        {
                            DataStream = new MemoryStream(Encoding.UTF8.GetBytes(entry[1])),
                        }
                );
            }
        }

        return layer.ToArray();
    }
}
