using Cpctl.DevCluster.Nodes;

namespace Cpctl.EndToEnd.Tests.Faults;

/// <summary>A killed agent and restarted nodes come back by themselves. The soak kills the other components.</summary>
[Collection(SharedCluster.Collection)]
[Trait("Category", "Nodes")]
public sealed class RestartTests(SharedCluster cluster)
{
    [Fact]
    public async Task Agent_Killed_Converges() => await KillAndWaitAsync(cluster.Nodes[2], "pkill -9 -f '^/usr/bin/cpctl agent'");

    [Fact]
    public async Task AllNodes_RestartedAtOnce_ComeBack()
    {
        await Task.WhenAll(cluster.Nodes.Select(node => node.KillAsync(TestContext.Current.CancellationToken)));
        await Task.WhenAll(cluster.Nodes.Select(node => node.StartAsync(TestContext.Current.CancellationToken)));
        await ControlPlaneHealth.IsWholeAsync(cluster.Nodes);
    }

    /// <summary>
    /// Runs a kill command, and returns its failure so that the caller can retry: the component may be restarting at that moment.
    /// </summary>
    private static async Task<string?> TryKillAsync(Node node, string kill)
    {
        var result = await node.ExecAsync(["bash", "-c", kill], cancellationToken: TestContext.Current.CancellationToken);
        return result.ExitCode == 0 ? null : $"{kill}: exit code {result.ExitCode}";
    }

    private async Task KillAndWaitAsync(Node node, string kill)
    {
        await ControlPlaneHealth.IsWholeAsync(cluster.Nodes);
        await Eventually.HoldsAsync("something to kill", TimeSpan.FromMinutes(1), () => TryKillAsync(node, kill));
        await ControlPlaneHealth.IsWholeAsync(cluster.Nodes);
    }
}
