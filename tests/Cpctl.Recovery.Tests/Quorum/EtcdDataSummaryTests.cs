using Cpctl.Etcd.Database;
using Cpctl.Etcd.Tests.Real;
using Cpctl.Recovery.Planning;
using Cpctl.Recovery.Quorum;
using Cpctl.Recovery.Tests.Continuous;

namespace Cpctl.Recovery.Tests.Quorum;

/// <summary>The data of a real etcd that runs, as a survivor's does.</summary>
[Trait("Category", "Etcd")]
public sealed class EtcdDataSummaryTests
{
    [Fact]
    public async Task Read_ADiskAndItsBundle_CompareByRevision_AndOnlyTheControlPlanesLeasesTellTheTime()
    {
        await using var cluster = await RecordedCluster.StartAsync();
        await cluster.BundleAsync();
        await cluster.Etcd.WriteAsync(Lease("kube-node-lease/w1", 9000), Lease("kube-system/an-add-on", 9000));
        var revision = await cluster.Etcd.WriteAsync(
            Lease("cpctl-system/operator", 2000),
            Lease("kube-system/kube-controller-manager", 1000)
        );

        LastEtcdWrite? disk = null;
        await Eventually.TrueAsync("the write on disk", TimeSpan.FromMinutes(1), () =>
        {
            disk = EtcdDataSummary.TryRead(cluster.At("etcd"), Cancellation)?.LastWrite;
            return Task.FromResult(disk?.Time is not null);
        });

        var bundles = await new NewestBackupFinder(null, null, TimeProvider.System).OfDirectoryAsync(cluster.Place, Cancellation);
        Assert.Equal((DateTimeOffset.FromUnixTimeSeconds(2000), Assert.Single(bundles).LastWrite!.History), (disk!.Time, disk.History));
        Assert.InRange(disk.Revision!.Value, revision, revision + 1);
        var survivor = new RecoveryHostState("cp1")
        {
            MayRestore = true,
            Disk = new(1, 1, [], null, false) { LastWrite = disk },
        };
        Assert.NotNull(RecoveryPlanner.Judge(new([survivor], bundles)).Chosen!.Disk);
    }

    /// <summary>A Lease as API servers store it, acquired long before it was renewed.</summary>
    private static Etcdserverpb.RequestOp Lease(string name, ulong renewed)
    {
        var spec = new ProtoWriter()
            .Bytes(1, "holder"u8)
            .Number(2, 15)
            .Bytes(3, new ProtoWriter().Number(1, 7).Written)
            .Bytes(4, new ProtoWriter().Number(1, renewed).Number(2, 500).Written);
        var unknown = new ProtoWriter().Bytes(1, []).Bytes(2, new ProtoWriter().Bytes(1, []).Bytes(2, spec.Written).Written);
        return RealEtcd.Put(WellKnownEtcdKeys.Leases + name, [.. "k8s\0"u8, .. unknown.Written]);
    }
}
