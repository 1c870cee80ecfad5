using Cpctl.DevCluster.Installation;
using Cpctl.EndToEnd.Tests.Machines;

namespace Cpctl.EndToEnd.Tests.FirstInstall;

/// <summary>
/// Of two concurrent bootstraps for one endpoint, one wins. The machine that lost can still join that cluster, even without a kubelet unit,
/// and leave it again.
/// </summary>
[Collection(FreshNodes.Collection)]
[Trait("Category", "Nodes")]
[Trait("Category", "Full")]
public sealed class RivalTests(FreshNodes nodes)
{
    [Fact]
    public async Task Bootstrap_TwoAtOnceBehindOneEndpoint_OneWinsAndTheOtherSaysSo()
    {
        await nodes.AddLoadBalancerAsync();
        await nodes.WithNodesAsync(["rival1", "rival2"], async rivals =>
        {
            foreach (var node in rivals)
                await nodes.WriteConfigurationAsync(node, nodes.Endpoint);

            var results = await Task.WhenAll(rivals.Select(node => node.CpctlAsync("bootstrap", "--config", ControlPlaneFile.Path)));

            Assert.Equal([0, 3], results.Select(result => result.ExitCode).Order());
            var (winner, loser) = results[0].ExitCode == 0 ? (rivals[0], rivals[1]) : (rivals[1], rivals[0]);
            Assert.Contains("another bootstrap won", results.Single(result => result.ExitCode == 3).Error, StringComparison.Ordinal);
            (await loser.CpctlAsync("reset", "--yes")).EnsureSuccess();
            await PackagedKubelet.RemoveUnitsAsync(loser);
            await Leaving.JoinAsync(loser, winner, nodes.Endpoint);
            await Leaving.ResetAsync(loser, winner);
            Assert.Equal("", (await loser.BashAsync("find /etc/systemd/system -name '*kubelet*'")).Trim());
        });
    }
}
