using System.Text.Json.Nodes;
using Cpctl.DevCluster.Nodes;
using Cpctl.EndToEnd.Tests.Rollouts;
using Cpctl.EndToEnd.Tests.Upgrades;

namespace Cpctl.EndToEnd.Tests.Machines;

/// <summary>Tests how systemd runs and restarts the kubelet with cpctl's units.</summary>
[Collection(SingleNodeCluster.Collection)]
[Trait("Category", "Nodes")]
[Trait("Matrix", "Representative")]
public sealed class KubeletTests(SharedCluster cluster)
{
    [Fact]
    public async Task Kubelet_KilledOrAskedToRestart_RunsAgain()
    {
        var node = cluster.Nodes[0];
        var first = await KubeletAsync(node, "");
        await node.Services.SignalAsync(NodeServices.Kubelet, "KILL", TestContext.Current.CancellationToken);
        var second = await KubeletAsync(node, first);
        await node.BashAsync("touch /run/cpctl/kubelet.restart");
        await KubeletAsync(node, second);
        Assert.Equal("", await node.BashAsync("ls /run/cpctl/kubelet.restart 2>/dev/null || true"));
        await ControlPlaneHealth.IsWholeAsync(cluster.Nodes);
    }

    [Fact]
    public async Task ExtraArgs_ReachEveryKubelet_ExceptThoseThatCpctlSets()
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        var edit = cluster.Edit();
        var before = await edit.SettledAsync();
        var pods = await ContainersAsync();

        var flags = new JsonObject { ["v"] = "1", ["node-labels"] = "topology.kubernetes.io/zone=east" };
        await edit.PatchAsync(Flags(flags), cancellationToken);
        await edit.WaitForRolloutAsync(before, RolloutSteps.WaitLimit, cancellationToken);

        foreach (var node in cluster.Nodes)
            Assert.Contains(" --v=1", await node.BashAsync("pgrep -xa kubelet"), StringComparison.Ordinal);
        await Eventually.HoldsAsync("every node has its label", TimeSpan.FromMinutes(1), async () =>
            (await cluster.Nodes[0].ListAsync("nodes", selector: "topology.kubernetes.io/zone=east")).Count >= cluster.Nodes.Count
                ? null
                : "some lack it"
        );
        Assert.Equal(pods, await ContainersAsync());

        await edit.PatchAsync(Flags(new JsonObject { ["kubeconfig"] = "/tmp/other" }), cancellationToken);
        await edit.SaysAsync("SpecValid", "False", "--kubeconfig is set by cpctl");
        await edit.PatchAsync(Flags(new JsonObject { ["kubeconfig"] = null }), cancellationToken);
        await edit.SaysAsync("SpecValid", "True");
        Assert.Equal(before + 1, (await edit.NumbersAsync(cancellationToken))[^1]);
    }

    private static JsonObject Flags(JsonObject? flags) => new() { ["kubelet"] = new JsonObject { ["extraArgs"] = flags } };

    /// <summary>Returns the process id of each node's etcd, to show that a kubelet restart leaves containers running.</summary>
    private async Task<string> ContainersAsync() =>
        string.Concat(await Task.WhenAll(cluster.Nodes.Select(node => node.BashAsync("pgrep -xo etcd"))));

    /// <summary>Waits for a healthy kubelet other than <paramref name="previous"/> and returns its process id.</summary>
    private static async Task<string> KubeletAsync(Node node, string previous) =>
        (
            await node.BashAsync(
                $"for i in $(seq 600); do pid=$(pgrep --oldest -x kubelet); [ -n \"$pid\" ] && [ \"$pid\" != '{previous}' ] "
                    + "&& curl -sf http://127.0.0.1:10248/healthz >/dev/null && { echo $pid; exit 0; }; sleep 0.1; done; exit 1"
            )
        ).Trim();
}
