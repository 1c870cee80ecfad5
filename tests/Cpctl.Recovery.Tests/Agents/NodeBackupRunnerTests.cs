using Cpctl.Api.Contract.Resources;
using Cpctl.Pki.Signers;
using Cpctl.Recovery.Agents;
using Cpctl.Recovery.Bundles;
using Cpctl.Recovery.Destinations;
using Cpctl.Recovery.Status;
using Microsoft.Extensions.Time.Testing;

namespace Cpctl.Recovery.Tests.Agents;

[Trait("Category", "Unit")]
public sealed class NodeBackupRunnerTests : IDisposable
{
    private static readonly DateTimeOffset Midnight = StoredBundles.Midnight;
    private static readonly SignerSet Signers = SampleCluster.NewSigners();
    private readonly string _root = TemporaryFolder.Create().FullName;
    private readonly BundleStore _store;

    public NodeBackupRunnerTests() => _store = new BundleStore(new DirectoryDestination(Path.Combine(_root, "there")));

    public void Dispose()
    {
        _store.Dispose();
        Directory.Delete(_root, recursive: true);
    }

    [Fact]
    public async Task Prune_ALabThatWasRestoredFromTheCluster_RemovesNoneOfTheClustersOwn()
    {
        for (var hour = 0; hour < 4; hour++)
            await AddAsync(hour, "aa", epoch: 1);
        await AddAsync(4, "bb", epoch: 2);
        await AddAsync(5, null, null);

        var gone = await PruneAsync(await AddAsync(6, "bb", epoch: 2));

        Assert.Equal(["b4"], gone);
        Assert.Equal(["b0", "b1", "b2", "b3", "b5", "b6"], (await _store.ListAsync(Cancellation)).Select(bundle => bundle.Name).Order());
    }

    [Theory]
    [InlineData("aa", 2L, "bb", 2L)] // both were restored from the same bundle
    [InlineData("aa", 1L, "aa", 2L)]
    [InlineData(null, null, null, null)] // an earlier release recorded neither
    public async Task Prune_OfAnotherEtcdOrEpoch_Stays(string? otherEtcd, long? otherEpoch, string? etcd, long? epoch)
    {
        await AddAsync(0, otherEtcd, otherEpoch);

        Assert.Empty(await PruneAsync(await AddAsync(1, etcd, epoch)));
    }

    [Fact]
    public async Task Prune_RecordThatSaysToBeNewerAndIsNotSigned_TakesNoSignedOnesPlace()
    {
        var other = SampleCluster.NewSigners();
        await AddAsync(0, "aa", epoch: 1, other); // for example, from before a rotation
        var made = await AddAsync(1, "aa", epoch: 1);
        await AddAsync(2, "aa", epoch: 1, other);

        Assert.Equal(["b0"], await PruneAsync(made));
        Assert.Equal(["b1", "b2"], (await _store.ListAsync(Cancellation)).Select(bundle => bundle.Name).Order());
    }

    [Fact]
    public async Task Verified_BegunByTheOperatorsClock_StaysSo()
    {
        var api = new FakeKubernetes();
        api.Put(ResourceTypes.EtcdBackups, SampleCluster.Backup("one", new() { Phase = BackupPhases.Running, StartedAt = Midnight }));
        var ahead = await AddAsync(24, "aa", epoch: 1);

        await BackupStatusPatch.WriteAsync(
            api,
            "one",
            BackupStatusPatch.Verified(ahead, "there", isDrilled: false),
            seen: null,
            Cancellation
        );

        var status = api.Get(ResourceTypes.EtcdBackups, null, "one").Status!;
        Assert.Equal((Midnight, true), (status.StartedAt, status.Verified));
    }

    private async Task<IEnumerable<string>> PruneAsync(BundleMetadata made)
    {
        var spec = new BackupSpec { Retention = StoredBundles.KeepOnlyTheLast };
        return (await NodeBackupRunner.PruneAsync(_store, spec, made, Signers, Cancellation))[FileDeletionResult.Done];
    }

    private async Task<BundleMetadata> AddAsync(int hour, string? etcdClusterId, long? epoch, SignerSet? by = null)
    {
        var manifest = StoredBundles.Manifest(Signers.ClusterId, hour, "cp2", etcdClusterId!, epoch);
        var file = Path.Combine(_root, "made");
        await File.WriteAllTextAsync(file, $"bundle of hour {hour}", Cancellation);
        return await _store.AddAsync(
            file,
            $"b{hour}",
            manifest,
            encrypted: true,
            by ?? Signers,
            new FakeTimeProvider(Midnight),
            Cancellation
        );
    }
}
