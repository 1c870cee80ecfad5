using Cpctl.DevCluster.Nodes;

namespace Cpctl.EndToEnd.Tests.Rollouts;

/// <summary>One change that is found out by its first start; the others are in <see cref="BadRevisionSoakTests"/>.</summary>
[Collection(SharedCluster.Collection)]
[Trait("Category", "Nodes")]
public sealed class BadRevisionTests(SharedCluster cluster)
{
    [Fact]
    public Task BadFlag_OnTheFirstNode_GoesNoFurther() => new BadRevisionScenario(cluster).RunAsync("flag");

    /// <summary>With such a kubelet no pod starts after a boot, so no agent that could go back: the host does.</summary>
    [Fact]
    public Task BadKubelet_NodeBootsBeforeTheProof_ComesBackByItself() =>
        new BadRevisionScenario(cluster).RunAsync("kubelet", BootOnTrialAsync);

    private async Task BootOnTrialAsync()
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        Node? trying = null;
        await Eventually.HoldsAsync("a node tries the kubelet's new configuration", RolloutSteps.WaitLimit, async () =>
        {
            foreach (var node in cluster.Nodes)
            {
                if ((await node.ExecAsync(["test", "-e", "/run/cpctl/kubelet.trial"], cancellationToken: cancellationToken)).ExitCode == 0)
                    trying = node;
            }

            return trying is null ? "nobody does" : null;
        });
        await trying!.KillAsync(cancellationToken);
        await trying.StartAsync(cancellationToken);
        await Eventually.HoldsAsync("the host says that it went back", TimeSpan.FromMinutes(1), async () =>
        {
            var said = await trying.Services.JournalAsync(NodeServices.Kubelet, cancellationToken);
            return said.Contains("was not proved before the machine booted", StringComparison.Ordinal)
                ? null
                : said[Math.Max(0, said.Length - 1000)..];
        });
    }
}
