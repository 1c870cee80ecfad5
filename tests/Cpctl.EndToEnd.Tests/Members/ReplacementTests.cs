using Cpctl.DevCluster.Load;
using Cpctl.DevCluster.Nodes;

namespace Cpctl.EndToEnd.Tests.Members;

/// <summary>A new machine replaces a control-plane node without manual changes to etcd, and clients lose no write.</summary>
[Collection(SharedCluster.Collection)]
[Trait("Category", "Nodes")]
public sealed class ReplacementTests(SharedCluster cluster)
{
    private static readonly LoadOptions Load = new()
    {
        EtcdWritesPerSecond = 20,
        ApiRequestsPerSecond = 2,
        RequestTimeout = TimeSpan.FromSeconds(5),
    };

    private Node First => cluster.Nodes[0];

    /// <summary>
    /// A new machine that joins while a lost one is still a member waits and says why. Deleting the lost machine's Node lets it proceed.
    /// </summary>
    [Fact]
    [Trait("Category", "Full")]
    public Task Machine_LostWithItsDisk_AnotherTakesItsPlace() =>
        WhileWritingAsync(async () =>
        {
            var lost = cluster.Nodes[2];
            await cluster.RemoveAsync(lost);
            var successor = await AddAsync("cp5", lost);

            var joining = cluster.Installer.JoinAsync(First, [successor], cancellationToken: Cancellation);
            await Eventually.HoldsAsync("the join to wait for the lost member", TimeSpan.FromMinutes(1), async () =>
                await Members.PendingAsync(First) is var pending
                && pending.StartsWith($"{successor.Name} can join when {lost.Name} is healthy", StringComparison.Ordinal)
                    ? null
                    : pending
            );
            await First.KubectlAsync($"delete node {lost.Name}");
            await joining;

            await IsGoneAsync(lost);
        });

    /// <summary>A running node is removed only after its replacement is an etcd voter, and stays inactive after a reboot.</summary>
    [Fact]
    [Trait("Category", "Soak")]
    public Task Machine_ReplacedWhileItRuns_LeavesWhenItsSuccessorVotes() =>
        WhileWritingAsync(async () =>
        {
            var replaced = cluster.Nodes[2];
            var successor = await AddAsync("cp6", replaced);
            try
            {
                await cluster.Installer.JoinAsync(First, [successor], cancellationToken: Cancellation);
                (await First.CpctlAsync("node", "replace", replaced.Name, successor.Name)).EnsureSuccess();
                await IsGoneAsync(replaced);
                await BootsAndDoesNothingAsync(replaced);
                await IsGoneAsync(replaced);
            }
            finally
            {
                await Evidence.KeepAsync(replaced);
                await cluster.RemoveAsync(replaced);
            }
        });

    private async Task<Node> AddAsync(string name, Node replaced)
    {
        var successor = await cluster.AddAsync(name);
        cluster.Replaced(replaced, successor);
        return successor;
    }

    private async Task WhileWritingAsync(Func<Task> replace)
    {
        await ControlPlaneHealth.IsWholeAsync(cluster.Nodes);
        await using var load = await ClusterLoad.StartAsync([.. cluster.Nodes.Take(2)], loadBalancer: null, Load, Cancellation);
        var begun = load.Clock.Now;

        await replace();

        var report = await load.StopAsync(begun, Cancellation);
        Log.Progress.Say($"longest gap of writes {report.Etcd.WriteGap?.Length.TotalSeconds:0.00} s, {report.Acknowledged} acknowledged");
        NothingIsLost.In(report);
        await ControlPlaneHealth.IsWholeAsync(cluster.Nodes);
    }

    private async Task IsGoneAsync(Node gone)
    {
        await Members.AreAsync(First, cluster.Nodes, TimeSpan.FromMinutes(1));
        foreach (var kind in new[] { "controlplanenodes", "nodes" })
            Assert.DoesNotContain(await First.ListAsync(kind), node => (string?)node["metadata"]!["name"] == gone.Name);
    }

    /// <summary>
    /// Reboots a removed node and asserts that only its agent runs. Its kubelet still has a certificate, but no API server to register
    /// with.
    /// </summary>
    private static async Task BootsAndDoesNothingAsync(Node removed)
    {
        await Eventually.ContainsAsync("the node knows that it was removed", TimeSpan.FromMinutes(1), "\"hasLeft\": true", () =>
            removed.BashAsync("cat /var/lib/cpctl/agent-state.json")
        );
        await removed.PowerCycleAsync();
        await Eventually.HoldsAsync("only the agent runs on the removed node", TimeSpan.FromMinutes(2), async () =>
        {
            var found = await removed.BashAsync(
                "pgrep -f '^/usr/bin/cpctl agent' > /dev/null || echo no agent; ls /etc/kubernetes/manifests | grep -v '^cpctl-agent'; pgrep -x etcd || true"
            );
            return found.Trim().Length == 0 ? null : found;
        });
    }
}
