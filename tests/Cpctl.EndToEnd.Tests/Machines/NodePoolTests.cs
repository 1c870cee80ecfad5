using Cpctl.DevCluster.Nodes;

namespace Cpctl.EndToEnd.Tests.Machines;

/// <summary>
/// A worker and a control-plane node get kubelet settings and a label from a NodePool, and lose them with it. No container restarts.
/// The worker then gets a machine configuration, whose files `cpctl reset` moves to the archive.
/// </summary>
[Collection(SharedCluster.Collection)]
[Trait("Category", "Nodes")]
[Trait("Category", "Full")]
public sealed class NodePoolTests(SharedCluster cluster)
{
    private const string Machine = """
        machine:
          files: [{path: /etc/shipper/token, secret: {name: leaving, key: token}}]
          units:
          - {name: shipper.service, content: "[Service]\nExecStart=/bin/sleep infinity\n"}
          - {name: kubelet.service, dropIns: {90-pool.conf: "[Service]\nNice=1\n"}}
        """;

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(4);

    [Fact]
    public async Task NodePool_WorkerAndControlPlaneNode_HaveItsSettingsWhileTheyBelongToIt()
    {
        var (first, member) = (cluster.Nodes[0], cluster.Nodes[2]);
        var pool = new TestPool(first, "small");
        var worker = await cluster.AddAsync("w2");
        try
        {
            await cluster.Installer.JoinAsync(first, [worker], worker: true, TestContext.Current.CancellationToken);
            await first.KubectlAsync("wait --for=condition=Ready node/w2 --timeout=120s");
            var apiServer = await member.BashAsync("pgrep -x kube-apiserver");
            var unknown = await first.CpctlAsync("node", "pool", "w2", "small");
            Assert.Equal(2, unknown.ExitCode);

            await pool.ApplyAsync("kubelet: {maxPods: 57}\nlabels: {example.com/size: small}");
            await pool.AddAsync(worker);
            await pool.AddAsync(member);

            await HaveAsync(first, [worker, member], "57 small");
            await pool.SaysAsync("AsExpected", nodes: 2);
            Assert.Equal(2, (int?)(await first.GetAsync("nodepools", "small"))["status"]!["updated"]);
            Assert.DoesNotContain("57", await SettingsAsync(first, first), StringComparison.Ordinal);
            Assert.Equal(apiServer, await member.BashAsync("pgrep -x kube-apiserver"));
            Assert.Matches("maxPods +57 +NodePool small", (await first.CpctlAsync("node", "describe", "w2")).Output);

            await pool.RemoveAsync(worker);
            await HaveAsync(first, [worker], await SettingsAsync(first, first));

            await ResetArchivesTheMachineConfigurationAsync(first, worker);
        }
        finally
        {
            await Evidence.KeepAsync(worker);
            await pool.RemoveAsync(member);
            await cluster.RemoveAsync(worker);
            await first.KubectlAsync(
                "delete -n cpctl-system node/w2 controlplanenode/w2 nodepool/small nodepool/leaving secret/leaving --ignore-not-found"
            );
            await HaveAsync(first, [member], await SettingsAsync(first, first));
        }
    }

    private static async Task ResetArchivesTheMachineConfigurationAsync(Node first, Node worker)
    {
        var pool = new TestPool(first, "leaving");
        await first.KubectlAsync("create secret generic leaving -n cpctl-system --from-literal=token=for-root-only");
        await pool.ApplyAsync(Machine);
        await pool.AddAsync(worker);
        await pool.SaysAsync("AsExpected", nodes: 1);

        (await worker.CpctlAsync("reset", "--yes")).EnsureSuccess();

        Assert.Equal("", await worker.BashAsync("find /etc -name token -o -name shipper.service -o -name 90-pool.conf"));
        Assert.Equal("", await worker.BashAsync("systemctl is-active shipper kubelet | grep -x active || true"));
        Assert.Equal("for-root-only", await worker.BashAsync("find /var/lib/cpctl/archive -path '*/shipper/token' -exec cat {} +"));
    }

    private static async Task HaveAsync(Node from, Node[] nodes, string expected)
    {
        foreach (var node in nodes)
            await Eventually.EqualsAsync($"{node.Name} has \"{expected}\"", Limit, expected, () => SettingsAsync(from, node));
    }

    /// <summary>Returns the Node's pod capacity and the value of the label that the NodePool sets.</summary>
    private static async Task<string> SettingsAsync(Node from, Node node) =>
        (
            await from.KubectlAsync($"get node {node.Name} -o jsonpath='{{.status.capacity.pods}} {{.metadata.labels.example\\.com/size}}'")
        ).Trim();
}
