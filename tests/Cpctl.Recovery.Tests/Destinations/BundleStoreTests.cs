using Cpctl.Pki.Signers;
using Cpctl.Recovery.Bundles;
using Cpctl.Recovery.Destinations;
using Cpctl.Recovery.Tests.Destinations.S3;

namespace Cpctl.Recovery.Tests.Destinations;

[Trait("Category", "Unit")]
public sealed class BundleStoreTests : IDisposable
{
    private const string Name = "cpctl-20261123T070000Z-cp2.tar.age";
    private static readonly SignerSet Signers = SampleCluster.NewSigners();
    private readonly string _root = TemporaryFolder.Create().FullName;

    private string There => Path.Combine(_root, "there");

    public void Dispose() => Directory.Delete(_root, recursive: true);

    [Fact]
    public async Task Add_Bundle_IsThereWithItsRecordAndNothingElse()
    {
        var store = StoreAt(There);
        var record = await AddAsync(store);

        Assert.Equal([Name, Name + ".json"], Directory.EnumerateFiles(There).Select(Path.GetFileName).Order());
        var found = Assert.Single(await store.ListAsync(Cancellation));
        Assert.Equal((Name, true, record), (found.Name, found.IsVerified, found.Record));
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(Path.Combine(There, Name)));
    }

    [Fact]
    public async Task Add_ArrivesDifferent_IsRefusedAndGone()
    {
        var bucket = new VersionedBucket { CorruptsUploads = true };
        using var store = new BundleStore(bucket.Open());

        var refused = await Assert.ThrowsAsync<IOException>(() => AddAsync(store));
        Assert.Contains("differs from what was written", refused.Message, StringComparison.Ordinal);
        Assert.Empty(bucket.Versions);
    }

    [Fact]
    public async Task List_CutOffOrWithoutRecord_IsNotVerified()
    {
        var store = StoreAt(There);
        await AddAsync(store);
        await File.WriteAllTextAsync(Path.Combine(There, Name), "short", Cancellation);
        await File.WriteAllTextAsync(Path.Combine(There, "cpctl-20261123T080000Z-cp2.tar.age"), "no record", Cancellation);
        await File.WriteAllTextAsync(Path.Combine(There, "holiday.jpg"), "not ours", Cancellation);

        var found = await store.ListAsync(Cancellation);
        Assert.Equal(
            [(Name, false), ("cpctl-20261123T080000Z-cp2.tar.age", false)],
            found.Select(bundle => (bundle.Name, bundle.IsVerified))
        );
    }

    [Fact]
    public async Task Copy_Verified_ArrivesWhole_AndDamagedIsRefused()
    {
        var store = StoreAt(There);
        var other = StoreAt(Path.Combine(_root, "other"));
        await AddAsync(store);
        var bundle = (await store.ListAsync(Cancellation))[0];
        await store.CopyToAsync(bundle, other, Cancellation);
        var copied = (await other.ListAsync(Cancellation))[0];
        Assert.True(copied.IsVerified && copied.IsSignedBy(Signers));

        await File.WriteAllTextAsync(Path.Combine(There, Name), "a bundly", Cancellation);
        await other.RemoveAsync(bundle, Cancellation);
        await Assert.ThrowsAsync<BundleException>(() => store.CopyToAsync(bundle, other, Cancellation));
        Assert.Empty(await other.ListAsync(Cancellation));
    }

    [Fact]
    public async Task List_RecordIsForged_IsNotSigned()
    {
        var store = StoreAt(There);
        await AddAsync(store);
        var file = Path.Combine(There, Name + ".json");
        var good = await File.ReadAllTextAsync(file, Cancellation);
        async Task<bool> IsSignedAsync(string text, SignerSet? own = null)
        {
            await File.WriteAllTextAsync(file, text, Cancellation);
            return Assert.Single(await store.ListAsync(Cancellation)).IsSignedBy(own ?? Signers);
        }

        Assert.True(await IsSignedAsync(good));
        Assert.True(await IsSignedAsync(good.Replace("\n", "", StringComparison.Ordinal))); // only the formatting differs
        Assert.False(await IsSignedAsync(good.Replace("623", "999623", StringComparison.Ordinal))); // the revision
        Assert.False(await IsSignedAsync(good, SampleCluster.NewSigners()));
        Assert.False(await IsSignedAsync(good.Replace("\"signatures\"", "\"other\"", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task List_DestinationAway_IsAnIOException()
    {
        await File.WriteAllTextAsync(There, "a file", Cancellation);
        await Assert.ThrowsAnyAsync<IOException>(() => StoreAt(There).ListAsync(Cancellation));
        await Assert.ThrowsAnyAsync<IOException>(() => AddAsync(StoreAt(There)));
    }

    [Theory]
    [InlineData("/srv", true)]
    [InlineData("/srv/backups", false)]
    [InlineData("/", true)]
    public void IsMounted_Directory_IsAMountPoint(string directory, bool expected) =>
        Assert.Equal(
            expected,
            HostMountDetector.IsMounted(
                directory,
                ["22 1 0:20 / / rw,relatime - overlay overlay rw", "30 22 8:1 /srv /srv rw,relatime master:1 - ext4 /dev/sda1 rw"]
            )
        );

    private static BundleStore StoreAt(string directory) => new(new DirectoryDestination(directory));

    private async Task<BundleMetadata> AddAsync(BundleStore store)
    {
        var file = Path.Combine(_root, "made");
        await File.WriteAllTextAsync(file, "a bundle", Cancellation);
        var manifest = StoredBundles.Manifest(Signers.ClusterId, hour: 7);
        return await store.AddAsync(file, Name, manifest, encrypted: true, Signers, TimeProvider.System, Cancellation);
    }
}
