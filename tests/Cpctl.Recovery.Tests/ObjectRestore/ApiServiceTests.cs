using System.Text;
using Cpctl.Recovery.Browsing;
using Cpctl.Recovery.ObjectRestore;
using Cpctl.Recovery.Tests.Continuous;
using Cpctl.Recovery.Tests.Objects;

namespace Cpctl.Recovery.Tests.ObjectRestore;

/// <summary>APIServices come from the snapshot of a real etcd, because a backup's API server does not have them.</summary>
[Trait("Category", "Etcd")]
public sealed class ApiServiceTests
{
    private const string Prefix = "/registry/apiregistration.k8s.io/apiservices/";

    [Fact]
    public async Task Backup_HasAPIServices_TheAggregatedOnesAreRestoredUnlessEncrypted()
    {
        await using var cluster = await RecordedCluster.StartAsync();
        await cluster.BundleAsync();
        var metrics = Sample.Object("APIService v1.metrics.example.com", "spec: {service: {namespace: shop, name: metrics}}");
        var own = Sample.Object("APIService v1.apps", metadata: "labels: {kube-aggregator.kubernetes.io/automanaged: onstart}");
        var plain = await cluster.Etcd.WriteAsync(
            new[] { metrics, own }.Select(one => RealEtcd.Put(Prefix + one.Name.Name, Encoding.UTF8.GetBytes(one.Json.ToJsonString())))
        );
        var encrypted = await cluster.Etcd.WriteAsync(RealEtcd.Put(Prefix + "v1.apps", "k8s:enc:aescbc:v1:key:data"u8.ToArray()));
        await cluster.StoreAsync(cluster.Writer("cp1"));

        var (found, hidden) = (await ReadAsync(cluster, plain), await ReadAsync(cluster, encrypted));

        var step = Assert.Single(ObjectRestorePlanner.Of(found.Candidates, overwrites: false));
        Assert.Equal((ObjectRestoreAction.Create, metrics.Json.ToJsonString()), (step.Action, step.Past.Json.ToJsonString()));
        Assert.Contains("encrypted", Assert.Single(hidden.Unreadable), StringComparison.Ordinal);
    }

    private static async Task<SelectedBackupObjects> ReadAsync(RecordedCluster cluster, long revision)
    {
        using var bundle = await cluster.OpenAsync(revision);
        var server = new ObjectServer();
        using var client = server.Connect();
        var pointInTime = new BackupApiConnection(client, "the backup", null, bundle.Snapshot);
        return await SelectedBackupObjects.ReadAsync(
            pointInTime,
            Sample.Selection(kinds: "apiservice"),
            null,
            TestContext.Current.CancellationToken
        );
    }
}
