namespace Cpctl.EndToEnd.Tests.Members;

/// <summary>
/// An etcd database that is full of live data stays full, and the operator loses its lease. Deleting keys or raising the quota still
/// recovers it.
/// </summary>
[Collection(FreshNodes.Collection)]
[Trait("Category", "Soak")]
public sealed class FullDatabaseSoakTests(FreshNodes nodes)
{
    private const int RaisedQuota = 2 * FullNode.Quota;

    [Fact]
    public async Task Quota_FilledByWhatIsStillNeeded_DeletingSomeHelpsAndSoDoesALargerQuota() =>
        await nodes.WithFullNodeAsync("full2", FullNode.Needed, async node =>
        {
            await FullNode.StaysFullAsync(node);
            Assert.Contains("cpctl etcd make-room", await node.BashAsync("cpctl etcd alarms || true"), StringComparison.Ordinal);
            await node.EtcdctlAsync("del /full/1 /full/3");
            await FullNode.WritesWorkAsync(node);

            await FullNode.StaysFullAsync(node);
            await node.BashAsync("cpctl etcd make-room --keep 1s");

            // The API server may not have reconnected to the restarted etcd yet.
            await Eventually.RetryAsync("the larger quota to be accepted", TimeSpan.FromMinutes(1), () =>
                node.KubectlAsync($"patch controlplane cluster --type merge -p 'spec: {{etcd: {{quotaBackendBytes: {RaisedQuota}}}}}'")
            );
            await Eventually.ContainsAsync(
                "etcd to run with the larger quota",
                TimeSpan.FromMinutes(3),
                $"--quota-backend-bytes={RaisedQuota}",
                () => node.BashAsync("cat /etc/kubernetes/manifests/etcd-r*.yaml")
            );
            await FullNode.WritesWorkAsync(node);
            await ControlPlaneHealth.IsWholeAsync([node]);
        });
}
