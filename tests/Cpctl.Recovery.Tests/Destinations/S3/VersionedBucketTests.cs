using Cpctl.Recovery.Bundles;
using Cpctl.Recovery.Destinations;
using Cpctl.Recovery.Destinations.S3;

namespace Cpctl.Recovery.Tests.Destinations.S3;

[Trait("Category", "Unit")]
public sealed class VersionedBucketTests
{
    private static readonly string Name = StoredBundles.NameOf(1);

    [Theory]
    [InlineData(1000, "0123456789abcdef0123456789abcdef")]
    [InlineData(1000, "not/hexadecimal")]
    [InlineData(S3Upload.SmallestPart + 1, "0123456789abcdef0123456789abcdef")]
    public async Task Store_ObjectLockAndAnETagThatIsNoMd5_IsReadBack(int size, string tag)
    {
        using var destination = new VersionedBucket { ETag = tag }.Open();
        var content = new byte[size];
        content[^1] = 1;

        await destination.StoreAsync(Name, new MemoryStream(content), Cancellation);

        Assert.True((await destination.ReadAsync(Name, Cancellation)).AsSpan().SequenceEqual(content));
    }

    [Fact]
    public async Task Remove_SeveralVersionsAndAMarker_FreesAllOfThem_AndNoOthers()
    {
        var bucket = new VersionedBucket();
        bucket.Versions.AddRange([(Name, "null", [1]), (Name, "marker", null), (Name + ".copy", "other", [2])]);
        using var store = new BundleStore(bucket.Open());

        Assert.Equal(FileDeletionResult.Done, await store.RemoveAsync(await AddAsync(store), Cancellation));

        Assert.Equal(["other"], bucket.Versions.Select(version => version.Id));
    }

    [Fact]
    public async Task Delete_ObjectFromBeforeVersioning_FreesIt()
    {
        var bucket = new VersionedBucket { Versions = { (Name, "null", [1]) } };
        using var destination = bucket.Open();

        Assert.Equal(FileDeletionResult.Done, await destination.DeleteAsync(Name, Cancellation));

        Assert.Empty(bucket.Versions);
    }

    [Fact]
    public async Task Remove_Locked_StaysVerified_AndGoesWhenTheLockEnds()
    {
        var bucket = new VersionedBucket { Locked = { Name } };
        using var store = new BundleStore(bucket.Open());
        var bundle = await AddAsync(store);

        Assert.Equal(FileDeletionResult.Locked, await store.RemoveAsync(bundle, Cancellation));
        Assert.True(Assert.Single(await store.ListAsync(Cancellation)).IsVerified);

        bucket.Locked.Clear();
        Assert.Equal(FileDeletionResult.Done, await store.RemoveAsync(bundle, Cancellation));
        Assert.Empty(bucket.Versions);
    }

    [Theory]
    [InlineData("s3:ListBucketVersions")]
    [InlineData("s3:DeleteObjectVersion")]
    public async Task Remove_WithoutAPermissionForVersions_HidesIt_AndSaysSo(string denied)
    {
        using var store = new BundleStore(new VersionedBucket { Denied = denied }.Open());

        Assert.Equal(FileDeletionResult.Hidden, await store.RemoveAsync(await AddAsync(store), Cancellation));

        Assert.Empty(await store.ListAsync(Cancellation));
    }

    [Fact]
    public async Task Copy_DamagedObject_NeverReachesTheTarget()
    {
        var (from, to) = (new VersionedBucket(), new VersionedBucket { Locked = { Name } });
        using var source = new BundleStore(from.Open());
        using var target = new BundleStore(to.Open());
        var bundle = await AddAsync(source);
        from.Versions[0].Content![0] ^= 1;

        var damaged = await Assert.ThrowsAsync<BundleException>(() => source.CopyToAsync(bundle, target, Cancellation));

        Assert.Contains($"its record says {bundle.Record!.Sha256}", damaged.Message, StringComparison.Ordinal);
        Assert.Empty(to.Versions);
    }

    private static async Task<StoredBundle> AddAsync(BundleStore store)
    {
        await StoredBundles.AddAsync(store, Guid.NewGuid(), hour: 1, Cancellation);
        return Assert.Single(await store.ListAsync(Cancellation));
    }
}
