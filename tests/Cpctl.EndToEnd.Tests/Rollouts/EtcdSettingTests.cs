namespace Cpctl.EndToEnd.Tests.Rollouts;

/// <summary>
/// A changed etcd setting restarts the members one at a time, without making API clients wait. The default run covers etcd restarts in the
/// upgrade tests.
/// </summary>
[Collection(SharedCluster.Collection)]
[Trait("Category", "Soak")]
public sealed class EtcdSettingTests(SharedCluster cluster)
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task EtcdSetting_UnderLoad_ReachesEveryNodeAndApiServersComeHome()
    {
        var edit = cluster.Edit();
        var before = await edit.SettledAsync();
        await using var load = await cluster.LoadAsync();
        await edit.SetAsync("etcd", "snapshotCount", 12345, Cancellation);

        await edit.WaitForRolloutAsync(before, RolloutSteps.WaitLimit, Cancellation);

        var report = await load.StopAsync(TimeSpan.Zero, Cancellation);
        EtcdInstants.AreAllThatFailed(report, restarts: cluster.Nodes.Count);
        foreach (var node in cluster.Nodes)
            await IsAsBeforeAsync(node);
    }

    /// <summary>Asserts that the node's etcd has the new setting, and that its API server uses the local etcd again.</summary>
    private static async Task IsAsBeforeAsync(DevCluster.Nodes.Node node)
    {
        Assert.Contains(
            "--snapshot-count=12345",
            await node.BashAsync("cat /etc/kubernetes/manifests/etcd-r*.yaml"),
            StringComparison.Ordinal
        );
        Assert.DoesNotContain("cpctl-etcd", await node.BashAsync("nft list tables"), StringComparison.Ordinal);
        Assert.Contains(
            "connect the API server to its own etcd again",
            await node.BashAsync("tail -n 60 /var/lib/cpctl/journal/agent.jsonl"),
            StringComparison.Ordinal
        );
    }
}
