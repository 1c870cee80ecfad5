using System.Text.Json;
using Cpctl.Pki.Signers;
using Cpctl.Recovery.Bundles;

namespace Cpctl.Recovery.Tests.Bundles;

/// <summary>Builds a backup bundle from a real etcd snapshot and real CA and signing keys.</summary>
internal sealed class SampleBundle : IDisposable
{
    private readonly DirectoryInfo _directory = TemporaryFolder.Create();

    public static string Snapshot { get; } = Path.Combine(AppContext.BaseDirectory, "Data", "snapshot.db");

    public string At(string name) => Path.Combine(_directory.FullName, name);

    /// <summary>The CA and signing keys in the sample backup.</summary>
    public SignerSet Signers { get; } = SampleCluster.NewSigners();

    /// <summary>Builds the backup bundle without encryption.</summary>
    /// <param name="unsigned">As earlier releases made them.</param>
    /// <param name="by">Who signs it; null for <see cref="Signers"/>.</param>
    public async Task<byte[]> BuildAsync(
        Func<BundleManifest, BundleManifest>? change = null,
        string? snapshot = null,
        bool unsigned = false,
        SignerSet? by = null
    )
    {
        var signers = Signers;
        await File.WriteAllBytesAsync(At("signers"), signers.ToJson(), Cancellation);
        List<BundleInputFile> parts = [new(BundleLayout.Signers, At("signers")), new(BundleLayout.Snapshot, snapshot ?? Snapshot)];
        var manifest = new BundleManifest
        {
            FormatVersion = BundleManifest.OwnFormat,
            CreatedAt = new DateTimeOffset(2026, 1, 2, 3, 4, 5, TimeSpan.Zero),
            CpctlVersion = "0.1.0",
            Cluster = new BundleClusterIdentity(signers.ClusterId, "10.0.0.9:6443", "6e3bd23ae5f1eae0", "cp1", 3),

            // As etcdutl 3.5.30 printed it of this file.
            Snapshot = new BundleSnapshotMetadata("cp1", "3.5.30", 8, "f9d0a17d", 13, ["cp1"]),
            Files = await Task.WhenAll(parts.Select(part => part.DescribeAsync(Cancellation))),
        };
        var json = JsonSerializer.SerializeToUtf8Bytes(change is null ? manifest : change(manifest), BundleJson.Default.BundleManifest);
        var signed = unsigned ? json : SignedJson.Sign(json, BundleManifest.SignedAs, by ?? signers);
        return PlainTar.Of([(BundleLayout.Manifest, signed), .. parts.Select(part => (part.Path, File.ReadAllBytes(part.Source)))]);
    }

    public void Dispose() => _directory.Delete(recursive: true);
}
