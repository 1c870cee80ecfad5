using System.Globalization;
using Cpctl.Api.Contract.Resources;
using Cpctl.Pki.Signers;
using Cpctl.Recovery.Bundles;
using Cpctl.Recovery.Destinations;

namespace Cpctl.Recovery.Tests;

/// <summary>Creates small backup bundles, dated one hour apart, and what describes them.</summary>
internal static class StoredBundles
{
    private static readonly SignerSet Signers = SampleCluster.NewSigners();

    public static DateTimeOffset Midnight { get; } = new(2026, 11, 23, 0, 0, 0, TimeSpan.Zero);

    public static BackupRetention KeepOnlyTheLast =>
        new()
        {
            Last = 1,
            Hourly = 0,
            Daily = 0,
            Weekly = 0,
        };

    public static string NameOf(int hour) => BundleMetadata.NameOf(Midnight.AddHours(hour), "cp2", encrypted: true);

    public static BundleManifest Manifest(Guid cluster, int hour, string node = "cp2", string etcdClusterId = "1", long? epoch = null) =>
        new()
        {
            FormatVersion = 1,
            CreatedAt = Midnight.AddHours(hour),
            CpctlVersion = "0.1.0",
            Cluster = new BundleClusterIdentity(cluster, "10.0.0.9:6443", etcdClusterId, node, 3, epoch),
            Snapshot = new BundleSnapshotMetadata(node, "3.5.30", 616 + hour, "47be3884", 624, [node]),
            Files = [],
        };

    public static BundleMetadata Record(string file, long size, DateTimeOffset moment, long revision) =>
        new()
        {
            File = file,
            SizeBytes = size,
            Sha256 = "ab",
            CreatedAt = moment,
            VerifiedAt = moment,
            Cluster = Guid.Empty,
            Node = "cp1",
            Revision = revision,
            Hash = "a",
            TotalKeys = 1,
            Encrypted = true,
        };

    public static async Task<BundleMetadata> AddAsync(BundleStore store, Guid cluster, int hour, CancellationToken cancellationToken)
    {
        var manifest = Manifest(cluster, hour);
        var file = Path.GetTempFileName();
        try
        {
            await File.WriteAllTextAsync(file, hour.ToString(CultureInfo.InvariantCulture), cancellationToken);
            return await store.AddAsync(file, NameOf(hour), manifest, encrypted: true, Signers, TimeProvider.System, cancellationToken);
        }
        finally
        {
            File.Delete(file);
        }
    }
}
