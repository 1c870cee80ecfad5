using System.Text;
using System.Text.Json.Nodes;
using Cpctl.Etcd.Tests.Database;
using Cpctl.Fuzzing;
using Cpctl.Recovery.Age;
using Cpctl.Recovery.Bundles;
using Cpctl.Recovery.Tests.Age;
using CsCheck;

namespace Cpctl.Recovery.Tests.Bundles;

/// <summary>Any input given as a backup bundle is either read or rejected with a reason, and never crashes the reader.</summary>
public sealed class BundleFuzzTests : IDisposable
{
    private const int Few = 2000;
    private const int Many = 500_000;
    private readonly SampleBundle _sample = new();

    public void Dispose() => _sample.Dispose();

    [Fact]
    [Trait("Category", "Unit")]
    public Task Read_ManifestOrSignersThatSaySomethingElse_IsRefusedOrNotGood() => DocumentsAsync(Few);

    [Fact]
    [Trait("Category", "Unit")]
    public Task Read_DamagedHeaderOrPayloadOfAge_IsRefused() => AgeAsync(Few);

    [Fact]
    [Trait("Category", "Soak")]
    public async Task Read_AnyOfItForLong_NeverDoesAnythingElse()
    {
        await DocumentsAsync(Many);
        await AgeAsync(Many);
    }

    /// <summary>Damages fields anywhere in a document. At times every object also gets a field that no release knows.</summary>
    private static Gen<string> Damaged(string json) =>
        Gen.Select(Gen.Int, Gen.Frequency((4, Gen.Const("")), (1, Gen.Const("\"unknown\":[{}],"))))
            .Select(
                (seed, added) =>
                    FieldDamage
                        .Of(new Random(seed), JsonNode.Parse(json)!)
                        .ToJsonString()
                        .Replace("{\"", $"{{{added}\"", StringComparison.Ordinal)
            );

    private async Task DocumentsAsync(long iterations)
    {
        var files = PlainTar.Files(await _sample.BuildAsync());
        var manifest = Encoding.UTF8.GetString(files[BundleLayout.Manifest]);
        var signers = Encoding.UTF8.GetString(files[BundleLayout.Signers]);
        var documents = Gen.OneOf(
            Damaged(manifest).Select(text => (BundleLayout.Manifest, text)),
            Damaged(signers).Select(text => (BundleLayout.Signers, text))
        );
        await documents
            .Seeded()
            .SampleAsync(
                async changed =>
                {
                    var bundle = PlainTar.Of(
                        files.Select(file => (file.Key, file.Key == changed.Item1 ? Encoding.UTF8.GetBytes(changed.text) : file.Value))
                    );
                    try
                    {
                        // What may differ without harm: names that are only told to people.
                        var report = await new BundleReader(new MemoryBytes(bundle)).ReadAsync(Cancellation);
                        Assert.True(changed.Item1 == BundleLayout.Manifest || !report.IsGood, changed.text);
                    }
                    catch (BundleException)
                    {
                        // Said what is wrong.
                    }
                },
                iter: iterations
            );
    }

    private async Task AgeAsync(long iterations)
    {
        var key = AgeIdentity.Create();
        var sealedBundle = Sealed.Of(await _sample.BuildAsync(), key);
        await Gen.Select(
                Gen.Select(Gen.OneOf(Gen.Int[0, 300], Gen.Int[0, sealedBundle.Length - 1]), Gen.Byte[1, 255]).Array[1, 4],
                Gen.Int[0, sealedBundle.Length * 4]
            )
            .Seeded()
            .SampleAsync(
                async (changes, length) =>
                {
                    var damaged = sealedBundle[..Math.Min(length, sealedBundle.Length)];
                    foreach (var (place, difference) in changes.Where(change => change.Item1 < damaged.Length))
                        damaged[place] ^= difference;
                    if (damaged.AsSpan().SequenceEqual(sealedBundle))
                        return;
                    try
                    {
                        using var payload = AgePayload.Open(new MemoryBytes(damaged), [key]);
                        using var beside = payload.CreateReader();
                        await new BundleReader(payload, beside).ReadAsync(Cancellation);
                        Assert.Fail(
                            $"read all the same, with {changes.Length} changes and {damaged.Length} of {sealedBundle.Length} bytes"
                        );
                    }
                    catch (Exception e) when (e is AgeException or BundleException)
                    {
                        // Said what is wrong.
                    }
                },
                iter: iterations
            );
    }
}
