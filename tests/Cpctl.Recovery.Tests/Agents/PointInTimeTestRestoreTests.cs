using Cpctl.NodeLocal;
using Cpctl.Recovery.Agents;
using Cpctl.Recovery.Bundles;
using Cpctl.Recovery.Continuous;
using Cpctl.Recovery.Destinations;
using Cpctl.Recovery.Reading;
using Cpctl.Recovery.Tests.Continuous;
using Microsoft.Extensions.Time.Testing;

namespace Cpctl.Recovery.Tests.Agents;

/// <summary>A drill tests a moment after its bundle, or says why it did not.</summary>
[Trait("Category", "Etcd")]
public sealed class PointInTimeTestRestoreTests
{
    [Fact]
    public async Task Advance_WithAndWithoutSegments_ReachesAMomentOrNamesTheReason()
    {
        await using var cluster = await RecordedCluster.StartAsync();
        var record = (await cluster.BundleAsync())[0].Record!;
        var writer = cluster.Writer("cp1");
        Assert.Equal((false, "this node does not write the segments"), await AdvanceAsync(cluster, record, null));
        Assert.Equal((false, "waited 180 s for a segment after the bundle"), await AdvanceAsync(cluster, record, writer));
        cluster.Outage = "the store is away";
        await cluster.Etcd.WriteAsync(RealEtcd.Put("/registry/second", [1]));
        await RecordedCluster.RunUntilAsync(writer, "the writer fails", state => state.Failure is not null);
        Assert.Equal((false, cluster.Outage), await AdvanceAsync(cluster, record, writer));

        cluster.Outage = null;
        await cluster.StoreAsync(writer);

        Assert.Equal((true, null), await AdvanceAsync(cluster, record, writer));
    }

    private static async Task<(bool IsAdvanced, string? Omission)> AdvanceAsync(
        RecordedCluster cluster,
        BundleMetadata record,
        SegmentWriter? writer
    )
    {
        var paths = new NodePaths(cluster.At("node"));
        Directory.CreateDirectory(paths.DrillDirectory);
        using var store = new BundleStore(new DirectoryDestination(cluster.Place));
        using var bundle = await BackupFileOpener.OpenAsync(
            Path.Combine(cluster.Place, record.File),
            [cluster.At("key")],
            Cancellation,
            record.File
        );
        var moment = new PointInTimeTestRestore(writer, paths, new FakeTimeProvider { AutoAdvanceAmount = TimeSpan.FromMinutes(4) });
        await moment.AdvanceAsync(bundle, store, record, Cancellation);
        return (bundle.Revision > record.Revision, moment.Omission);
    }
}
