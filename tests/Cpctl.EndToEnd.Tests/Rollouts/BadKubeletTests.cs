using Cpctl.DevCluster.Nodes;

namespace Cpctl.EndToEnd.Tests.Rollouts;

/// <summary>
/// A node rolls back by itself from a kubelet setting with which no pod starts after a boot, not even the agent or the API server.
/// </summary>
[Collection(SingleNodeCluster.Collection)]
[Trait("Category", "Nodes")]
[Trait("Category", "Full")]
public sealed class BadKubeletTests(SharedCluster cluster)
{
    [Fact]
    public Task BadKubelet_NodeBootsBeforeTheProof_ComesBackByItself() =>
        new BadRevisionScenario(cluster).RunAsync("kubelet", BootOnTrialAsync);

    private async Task BootOnTrialAsync()
    {
        var (node, cancellationToken) = (cluster.Nodes[0], TestContext.Current.CancellationToken);
        await Eventually.HoldsAsync("the node tries the kubelet's new configuration", RolloutSteps.WaitLimit, async () =>
            (await node.ExecAsync(["test", "-e", "/run/cpctl/kubelet.trial"], cancellationToken: cancellationToken)).ExitCode == 0
                ? null
                : "it does not"
        );
        await node.PowerCycleAsync();
        await Eventually.HoldsAsync("the host says that it went back", TimeSpan.FromMinutes(1), async () =>
        {
            var said = await node.Services.JournalAsync(NodeServices.Kubelet, cancellationToken);
            return said.Contains("was not proved before the machine booted", StringComparison.Ordinal)
                ? null
                : said[Math.Max(0, said.Length - 1000)..];
        });
    }
}
