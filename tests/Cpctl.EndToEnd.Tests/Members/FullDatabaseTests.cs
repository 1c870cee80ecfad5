namespace Cpctl.EndToEnd.Tests.Members;

/// <summary>An etcd database that has reached its quota is compacted and defragmented automatically, and accepts writes again.</summary>
[Collection(FreshNodes.Collection)]
[Trait("Category", "Nodes")]
[Trait("Category", "Full")]
public sealed class FullDatabaseTests(FreshNodes nodes)
{
    [Fact]
    public async Task Quota_FilledByWrites_WritesWorkAgainAndTheAlarmIsGone() =>
        await nodes.WithFullNodeAsync("full1", "/full/key", async node =>
        {
            await FullNode.WritesWorkAsync(node);
            Assert.Equal("no alarms", (await node.BashAsync("cpctl etcd alarms")).Trim());
            await ControlPlaneHealth.IsWholeAsync([node]);
            await node.KubectlAsync("create configmap -n default after");
        });
}
