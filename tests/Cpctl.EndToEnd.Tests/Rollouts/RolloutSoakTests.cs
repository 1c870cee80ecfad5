using Cpctl.DevCluster.Installation;

namespace Cpctl.EndToEnd.Tests.Rollouts;

/// <summary>A changed setting reaches every node although agents and operators are killed meanwhile, or a node loses its power.</summary>
[Collection(SharedCluster.Collection)]
[Trait("Category", "Soak")]
public sealed class RolloutSoakTests(SharedCluster cluster)
{
    /// <summary>The number of kills: one for each agent and each operator. With more, the kubelet's back-off would take minutes.</summary>
    private const int Kills = 6;

    private static readonly TimeSpan BetweenKills = TimeSpan.FromSeconds(4);

    [Fact]
    public async Task ApiServerSetting_AgentsAndOperatorsKilledMeanwhile_ReachesEveryNodeWithoutAFailedRequest()
    {
        var edit = cluster.Edit();
        var before = await edit.SettledAsync();
        await ControlPlaneHealth.IsWholeAsync(cluster.Nodes);
        await using var load = await cluster.LoadAsync();
        using var done = CancellationTokenSource.CreateLinkedTokenSource(Cancellation);
        await edit.SetAsync("apiServer", "eventTTL", "3h", Cancellation);
        var killing = KillAsync(done.Token);

        await edit.WaitForRolloutAsync(before, RolloutSteps.WaitLimit, Cancellation);
        await done.CancelAsync();
        await killing;

        foreach (var node in cluster.Nodes)
            Assert.Contains("--event-ttl=3h", await node.ApiServerManifestsAsync(), StringComparison.Ordinal);
        var report = await load.StopAsync(TimeSpan.Zero, Cancellation);
        EtcdInstants.AreAllThatFailed(report, restarts: 0, cutsPerWay: cluster.Nodes.Count);
        await ControlPlaneHealth.IsWholeAsync(cluster.Nodes);
    }

    [Fact]
    public async Task Node_PowerCutInItsOwnApply_FinishesIt()
    {
        var edit = cluster.Edit();
        var before = await edit.SettledAsync();
        await edit.SetAsync("apiServer", "eventTTL", "4h", Cancellation);
        var revisions = await edit.WaitAsync(
            "a node applies",
            RolloutSteps.WaitLimit,
            all => all.Any(one => one.Target > before && one.Phase == "Applying"),
            Cancellation
        );
        var node = cluster.Nodes.Single(one => one.Name == revisions.First(revision => revision.Target > before).Name);

        await node.PowerCycleAsync();

        await new ControlPlaneEdit(cluster.Nodes.First(other => other != node)).WaitForRolloutAsync(
            before,
            RolloutSteps.WaitLimit,
            Cancellation
        );
        await ControlPlaneHealth.IsWholeAsync(cluster.Nodes);
    }

    private async Task KillAsync(CancellationToken stop)
    {
        using var timer = new PeriodicTimer(BetweenKills);
        for (var turn = 0; turn < Kills && await TickAsync(timer, stop); turn++)
        {
            var node = cluster.Nodes[turn % cluster.Nodes.Count];
            await node.ExecAsync(
                ["pkill", "-9", "-f", turn % 2 == 0 ? "^/usr/bin/cpctl agent" : "^/usr/bin/cpctl operator"],
                cancellationToken: Cancellation
            );
        }
    }

    private static async Task<bool> TickAsync(PeriodicTimer timer, CancellationToken stop)
    {
        try
        {
            return await timer.WaitForNextTickAsync(stop);
        }
        catch (OperationCanceledException)
        {
            return false;
        }
    }
}
