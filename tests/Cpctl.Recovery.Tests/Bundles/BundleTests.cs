using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Etcd.Tests.Database;
using Cpctl.Recovery.Age;
using Cpctl.Recovery.Bundles;
using Cpctl.Recovery.Tests.Age;
using CsCheck;

namespace Cpctl.Recovery.Tests.Bundles;

[Trait("Category", "Unit")]
public sealed class BundleTests : IDisposable
{
    private readonly SampleBundle _sample = new();

    public void Dispose() => _sample.Dispose();

    [Fact]
    public async Task Read_GoodBundle_FindsNothingWrong()
    {
        var report = await ReadAsync(await _sample.BuildAsync());

        Assert.Empty(report.Problems);
        Assert.True(report.IsGood);
        Assert.Equal(5, report.Snapshot!.Database.Keys);
    }

    [Fact]
    public async Task Read_Encrypted_AsThePlainOne()
    {
        var key = AgeIdentity.Create();
        await File.WriteAllBytesAsync(_sample.At("bundle"), Sealed.Of(await _sample.BuildAsync(), key), Cancellation);

        Assert.Equal(BackupFileKind.EncryptedBundle, BackupFileReader.KindOf(_sample.At("bundle")));
        Assert.True((await BackupFileReader.ReadBundleAsync(_sample.At("bundle"), [key], Cancellation)).IsGood);
        var wrong = await Assert.ThrowsAsync<AgeException>(() =>
            BackupFileReader.ReadBundleAsync(_sample.At("bundle"), [AgeIdentity.Create()], Cancellation)
        );
        Assert.Equal(AgeFailure.OtherKey, wrong.Failure);
    }

    [Fact]
    public async Task AgeAndTar_OpenABundleWithoutUs()
    {
        var key = AgeIdentity.Create();
        await File.WriteAllBytesAsync(_sample.At("bundle"), Sealed.Of(await _sample.BuildAsync(), key), Cancellation);
        await File.WriteAllTextAsync(_sample.At("key"), key.ToKeyFile(TimeProvider.System.GetUtcNow()), Cancellation);

        await Tool.RunAsync("age", "-d", "-i", _sample.At("key"), "-o", _sample.At("bundle.tar"), _sample.At("bundle"));
        Directory.CreateDirectory(_sample.At("out"));
        await Tool.RunAsync("tar", "-x", "-f", _sample.At("bundle.tar"), "-C", _sample.At("out"));

        Assert.Equal(
            await File.ReadAllBytesAsync(SampleBundle.Snapshot, Cancellation),
            await File.ReadAllBytesAsync(_sample.At("out/etcd/snapshot.db"), Cancellation)
        );
        Assert.Contains(
            "\"formatVersion\": 1",
            await File.ReadAllTextAsync(_sample.At("out/manifest.json"), Cancellation),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task Read_MadeByTarAndAge_IsAsGood()
    {
        await File.WriteAllBytesAsync(_sample.At("bundle.tar"), await _sample.BuildAsync(), Cancellation);
        Directory.CreateDirectory(_sample.At("out"));
        await Tool.RunAsync("tar", "-x", "-f", _sample.At("bundle.tar"), "-C", _sample.At("out"));
        await Tool.RunAsync(
            "tar",
            "-c",
            "-f",
            _sample.At("again.tar"),
            "-C",
            _sample.At("out"),
            "manifest.json",
            "signers.json",
            "etcd/snapshot.db"
        );
        await Tool.RunAsync("age-keygen", "-o", _sample.At("key"));
        var key = AgeIdentity.ParseFile(await File.ReadAllTextAsync(_sample.At("key"), Cancellation));
        await Tool.RunAsync("age", "-r", key[0].Recipient.ToString(), "-o", _sample.At("bundle"), _sample.At("again.tar"));

        Assert.True((await BackupFileReader.ReadBundleAsync(_sample.At("bundle"), key, Cancellation)).IsGood);
    }

    [Fact]
    public async Task Read_ManifestThatSaysOtherwise_NamesTheDifference()
    {
        async Task AssertToldAsync(string problem, Func<BundleManifest, BundleManifest> change)
        {
            var report = await ReadAsync(await _sample.BuildAsync(change));
            Assert.Contains(problem, string.Join('\n', report.Problems), StringComparison.Ordinal);
        }

        await AssertToldAsync("revision 8", m => m with { Snapshot = m.Snapshot with { Revision = 9 } });
        await AssertToldAsync("hash f9d0a17d", m => m with { Snapshot = m.Snapshot with { Hash = "1" } });
        await AssertToldAsync("another cluster", m => m with { Cluster = m.Cluster with { Id = Guid.NewGuid() } });
        await AssertToldAsync("signers.json is not in the manifest", m => m with { Files = [m.Files[1]] });
        await AssertToldAsync("x is missing", m => m with { Files = [.. m.Files, new("x", 1, "")] });
        await AssertToldAsync("does not match the manifest", m => m with { Files = [m.Files[0] with { SizeBytes = 1 }, m.Files[1]] });
    }

    /// <summary>The manifest is from a real trial. Only the manifest differs from format 1, so the sample supplies the files.</summary>
    [Fact]
    public async Task Read_ManifestOfATrial_OpensWhole()
    {
        var text = await File.ReadAllTextAsync(ReleaseFixture.PathOf("", "bundle-manifest-format-3.json"), Cancellation);
        var real = JsonSerializer.Deserialize(text, BundleJson.Default.BundleManifest)!;
        var stored = JsonNode.Parse(text)!.AsObject();
        stored.Remove("signatures");

        var read = (await ReadAsync(await _sample.BuildAsync(_ => real))).Manifest;

        ReleaseFixture.AssertWhole(stored, JsonNode.Parse(JsonSerializer.Serialize(read, BundleJson.Default.BundleManifest)));
        Assert.Equal(BundleManifest.TrialFormat, read.FormatVersion);
        Assert.Equal(("v1.33.4", "v1.34.3"), (read.Cluster.Kubernetes, read.Cluster.TrialVersion));
    }

    [Fact]
    public async Task Read_NewerFormat_IsRefusedByName()
    {
        var bundle = await _sample.BuildAsync(manifest => manifest with { FormatVersion = BundleManifest.NewestFormat + 1 });

        var error = await Assert.ThrowsAsync<BundleException>(() => ReadAsync(bundle));

        Assert.Contains("newer cpctl", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Read_DamagedSnapshot_IsNotGood()
    {
        var bytes = await File.ReadAllBytesAsync(SampleBundle.Snapshot, Cancellation);
        bytes[^1000] ^= 1;
        await File.WriteAllBytesAsync(_sample.At("damaged.db"), bytes, Cancellation);

        Assert.False((await ReadAsync(await _sample.BuildAsync(snapshot: _sample.At("damaged.db")))).IsGood);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Read_PlainBundleDamagedAnywhere_NeverPassesWithOtherFilesNorCrashes()
    {
        var bundle = await _sample.BuildAsync();

        // What tar pads and a header's times and owners can differ without harm.
        var good = await ReadAsync(bundle);
        await Gen.Select(Gen.Int[0, bundle.Length - 1], Gen.Byte[1, 255], Gen.Int[0, bundle.Length * 3])
            .Seeded()
            .SampleAsync(
                async (place, difference, length) =>
                {
                    var damaged = bundle[..Math.Min(length, bundle.Length)];
                    if (place < damaged.Length)
                        damaged[place] ^= difference;

                    try
                    {
                        var report = await ReadAsync(damaged);
                        Assert.True(!report.IsGood || report.Manifest.Files.SequenceEqual(good.Manifest.Files));
                    }
                    catch (BundleException)
                    {
                        // Said what is wrong.
                    }
                },
                iter: 1500
            );
    }

    [Fact]
    public async Task Read_SnapshotInspectedBefore_IsHeldToTheManifestAllTheSame()
    {
        var bundle = await _sample.BuildAsync();
        var inspected = (await ReadAsync(bundle)).Snapshot!.Database;
        var place = bundle.AsSpan().IndexOf("/registry/"u8);

        Assert.True((await new BundleReader(new MemoryBytes(bundle), known: new(inspected, null)).ReadAsync(Cancellation)).IsGood);
        bundle[place + 1] ^= 1;
        var changed = await new BundleReader(new MemoryBytes(bundle), known: new(inspected, null)).ReadAsync(Cancellation);

        Assert.False(changed.IsGood);
        Assert.Contains("etcd/snapshot.db does not match the manifest", Assert.Single(changed.Problems), StringComparison.Ordinal);
        Assert.False(changed.Snapshot!.TrailerMatches);
    }

    private static Task<BundleVerifyResult> ReadAsync(byte[] bundle)
    {
        var bytes = new MemoryBytes(bundle);
        return new BundleReader(bytes, bytes).ReadAsync(Cancellation);
    }
}
