using System.Text.Json.Nodes;
using Cpctl.DevCluster.Nodes;
using Cpctl.DevCluster.Processes;

namespace Cpctl.EndToEnd.Tests.Verification;

/// <summary>`cpctl verify` passes on a whole cluster, names what is wrong with a broken one, and leaves nothing in either.</summary>
[Collection(SharedCluster.Collection)]
[Trait("Category", "Nodes")]
[Trait("Matrix", "Representative")]
public sealed class VerifyTests(SharedCluster cluster)
{
    private static readonly TimeSpan DeletionLimit = TimeSpan.FromMinutes(1);

    [Fact]
    public async Task Verify_ClusterIsWhole_PassesAndLeavesNothing()
    {
        await ControlPlaneHealth.IsWholeAsync(cluster.Nodes);

        var run = await cluster.Nodes[0].CpctlAsync("verify", "-o", "json");

        Assert.True(run.ExitCode == 0, run.Output + run.Error);
        var outcomes = Checks(run)
            .ToDictionary(check => (string)check["name"]!, check => (string)check["outcome"]!, StringComparer.Ordinal);
        Assert.All(
            ["api", "secrets", "watch", "controllers", "scheduler", "nodes", "logs", "exec", "pod-network", "services", "dns", "clean-up"],
            name => Assert.Equal("passed", outcomes[name])
        );
        await IsDeletedAsync();
    }

    [Fact]
    [Trait("Category", "Full")]
    public async Task Verify_KubeletIsStopped_NamesItsNodeAndLeavesNothing()
    {
        await ControlPlaneHealth.IsWholeAsync(cluster.Nodes);
        var broken = cluster.Nodes[2];
        await broken.BashAsync($"systemctl stop {NodeServices.Kubelet}");
        try
        {
            var run = await cluster.Nodes[0].CpctlAsync("verify", "--timeout", "10s", "-o", "json");

            Assert.Equal(1, run.ExitCode);
            var problem = Assert.Single(Checks(run).Single(check => (string?)check["name"] == "nodes")["problems"]!.AsArray())!;
            Assert.Equal(broken.Name, (string?)problem["node"]);
            Assert.Contains("kubelet", (string?)problem["remedy"], StringComparison.Ordinal);
            await IsDeletedAsync();
        }
        finally
        {
            await broken.BashAsync($"systemctl start {NodeServices.Kubelet}");
            await ControlPlaneHealth.IsWholeAsync(cluster.Nodes);
        }
    }

    // As in a pod, the program is the first process of its namespace.
    [Fact]
    public async Task VerifyPod_Sigterm_EndsWithZero() =>
        Assert.Contains(
            "exit 0",
            await cluster
                .Nodes[0]
                .BashAsync(
                    """
                    first='read -r pid _ < /proc/self/stat; echo $pid; exec cpctl verify-pod serve run'
                    coproc timeout -s KILL 20 unshare --pid --net --kill-child bash -c "$first"
                    runner=$COPROC_PID
                    { read -r pid; read -r ready; } <&"${COPROC[0]}"
                    kill -TERM "$pid"
                    wait "$runner" && echo "exit 0"
                    """
                ),
            StringComparison.Ordinal
        );

    private static IEnumerable<JsonNode> Checks(CommandResult run) =>
        JsonNode.Parse(run.Output)!["items"]!.AsArray().Select(check => check!);

    private Task IsDeletedAsync() =>
        Eventually.HoldsAsync("namespaces of verifications are gone", DeletionLimit, async () =>
            await cluster.Nodes[0].ListAsync("namespaces", selector: "cpctl.dev/verify") is { Count: > 0 } left
                ? $"{left.Count} are left"
                : null
        );
}
