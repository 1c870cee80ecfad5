using Cpctl.DevCluster.Load;
using Cpctl.DevCluster.Nodes;

namespace Cpctl.EndToEnd.Tests.Members;

/// <summary>
/// A control plane grows from one node to three and to five, two nodes joining at the same moment each time, and shrinks to three again,
/// while a client writes.
/// </summary>
[Collection(FreshNodes.Collection)]
[Trait("Category", "Soak")]
public sealed class ScaleTests(FreshNodes fresh)
{
    private static readonly LoadOptions Load = new()
    {
        EtcdWritesPerSecond = 50,
        EtcdWriters = 4,
        ApiRequestsPerSecond = 2,
        RequestTimeout = TimeSpan.FromSeconds(20),
    };
    private static readonly TimeSpan Settled = TimeSpan.FromMinutes(3);

    [Fact]
    public async Task Nodes_OneThreeFiveThree_VotersFollowAndNoWriteIsLost()
    {
        await fresh.AddLoadBalancerAsync();
        await fresh.WithNodesAsync(["scale1", "scale2", "scale3", "scale4", "scale5"], async nodes =>
        {
            await fresh.Installer.BootstrapAsync(nodes[0], cancellationToken: Cancellation);
            await using var load = await ClusterLoad.StartAsync([nodes[0]], loadBalancer: null, Load, Cancellation);
            await GrowAsync(nodes[..3]);
            await GrowAsync(nodes);
            await ShrinkAsync(nodes, to: 3);
            var report = await load.StopAsync(TimeSpan.Zero, Cancellation);
            Log.Progress.Say(
                $"longest gap of writes {report.Etcd.WriteGap?.Length.TotalSeconds:0.00} s, {report.Acknowledged} acknowledged"
            );
            NothingIsLost.In(report);
            await HaveTheSameDataAsync(nodes[..3]);
        });
    }

    /// <summary>Joins the last two nodes of the list at once, and waits until all nodes are healthy etcd voters.</summary>
    private async Task GrowAsync(Node[] nodes)
    {
        await fresh.Installer.JoinAsync(nodes[0], nodes.TakeLast(2), cancellationToken: Cancellation);
        await Members.AreAsync(nodes[0], nodes, Settled);
        await ControlPlaneHealth.IsWholeAsync(nodes);
    }

    private static async Task ShrinkAsync(Node[] nodes, int to)
    {
        for (var count = nodes.Length - 1; count >= to; count--)
        {
            (await nodes[0].CpctlAsync("node", "remove", nodes[count].Name)).EnsureSuccess();
            await Members.AreAsync(nodes[0], nodes.Take(count), Settled);
        }
    }

    private static async Task HaveTheSameDataAsync(Node[] nodes)
    {
        await using var load = await ClusterLoad.StartAsync(nodes, loadBalancer: null, Load, Cancellation);
        NothingIsLost.In(await load.StopAsync(TimeSpan.Zero, Cancellation));
    }
}
