using System.Text.Json.Nodes;
using Cpctl.DevCluster.Nodes;

namespace Cpctl.EndToEnd.Tests.Rollouts;

/// <summary>
/// While one node and the load balancer are off, the other nodes stay Ready and run new pods. A scheduler change proceeds without that
/// node, an etcd change waits for it and says so, and the node gets both when it returns. A hung kubelet blocks no other node.
/// </summary>
[Collection(SharedCluster.Collection)]
[Trait("Category", "Nodes")]
[Trait("Category", "Full")]
public sealed class MissingNodeTests(SharedCluster cluster)
{
    private const string Quota = "--quota-backend-bytes=3221225472";

    /// <summary>
    /// The timeout for a stopped Node to become Unknown. The controller manager waits 40 s (50 s since 1.32), and may have to be elected
    /// first.
    /// </summary>
    private static readonly TimeSpan UnknownWithin = TimeSpan.FromMinutes(3);

    [Fact]
    public async Task Node_SwitchedOff_OthersGoOnExceptWhereEtcdRestarts()
    {
        var edit = cluster.Edit();
        var before = await edit.SettledAsync();
        var off = cluster.Nodes[2];
        Node[] others = [cluster.Nodes[0], cluster.Nodes[1]];
        await off.KillAsync(Cancellation);
        try
        {
            await cluster.WithoutLoadBalancerAsync(() => StayReadyAndTakePodsAsync(others, off));

            await edit.SetAsync("scheduler", "extraEnv", new JsonObject { ["WITHOUT"] = off.Name }, Cancellation);
            var rolled = await edit.WaitAsync(
                "the others run the new revision",
                RolloutSteps.WaitLimit,
                all => all.Count(one => one.Current > before && one.Phase == "Ready") == others.Length,
                Cancellation
            );
            Assert.Equal(before, rolled.Single(one => one.Name == off.Name).Current);

            await edit.SetAsync("etcd", "quotaBackendBytes", 3221225472, Cancellation);
            await Eventually.HoldsAsync("Progressing says what etcd's change waits for", TimeSpan.FromMinutes(3), async () =>
                (string?)(await edit.ConditionAsync("Progressing"))?["message"] is { } message
                && message.Contains($"{off.Name} is unhealthy", StringComparison.Ordinal)
                && message.Contains("it must be repaired first", StringComparison.Ordinal)
                    ? null
                    : (await edit.ConditionAsync("Progressing"))?.ToJsonString()
            );
            foreach (var node in others)
                Assert.DoesNotContain(Quota, await EtcdManifestAsync(node), StringComparison.Ordinal);
        }
        finally
        {
            await off.StartAsync(Cancellation);
        }

        await edit.WaitForRolloutAsync(before + 1, RolloutSteps.WaitLimit, Cancellation);
        foreach (var node in cluster.Nodes)
        {
            Assert.Contains(Quota, await EtcdManifestAsync(node), StringComparison.Ordinal);
            Assert.Contains("WITHOUT", await node.BashAsync("cat /etc/kubernetes/manifests/kube-scheduler.yaml"), StringComparison.Ordinal);
        }
        await ControlPlaneHealth.IsWholeAsync(cluster.Nodes);
    }

    /// <summary>A hung kubelet neither makes a revision fail nor delays the other nodes, and its node catches up afterwards.</summary>
    [Fact]
    [Trait("Category", "Soak")]
    public async Task Kubelet_Hangs_OthersGoOnAndItsNodeFollows()
    {
        var edit = cluster.Edit();
        var before = await edit.SettledAsync();
        var node = cluster.Nodes[1];
        await node.Services.SignalAsync(NodeServices.Kubelet, "STOP", Cancellation);
        try
        {
            await edit.SetAsync("apiServer", "eventTTL", "6h", Cancellation);
            var rolled = await edit.WaitAsync(
                "the others run the new revision",
                RolloutSteps.WaitLimit,
                all => all.Count(one => one.Current > before && one.Phase == "Ready") == 2,
                Cancellation
            );
            Assert.Equal(before, rolled.Single(one => one.Name == node.Name).Current);
            await Eventually.HoldsAsync("Degraded names the kubelet", TimeSpan.FromMinutes(1), async () =>
                (string?)(await edit.ConditionAsync("Degraded"))?["message"] is { } message
                && message.Contains($"kubelet on {node.Name}", StringComparison.Ordinal)
                    ? null
                    : (await edit.ConditionAsync("Degraded"))?.ToJsonString()
            );
        }
        finally
        {
            await node.Services.SignalAsync(NodeServices.Kubelet, "CONT", CancellationToken.None);
        }

        await edit.WaitForRolloutAsync(before, RolloutSteps.WaitLimit, Cancellation);
        Assert.Contains("--event-ttl=6h", await node.ApiServerManifestsAsync(), StringComparison.Ordinal);
        await ControlPlaneHealth.IsWholeAsync(cluster.Nodes);
    }

    [Fact]
    public async Task Runtime_Stopped_StatusNamesNodeAndRuntimeUntilItIsBack()
    {
        await cluster.Edit().SettledAsync();
        var (asked, node) = (cluster.Nodes[0], cluster.Nodes[1]);
        await node.BashAsync("systemctl stop containerd");
        try
        {
            await Eventually.HoldsAsync("cpctl status names the runtime", RolloutSteps.WaitLimit, async () =>
                (await asked.CpctlAsync("status")).Output is var status
                && status.Contains($"the state of {node.Name} is unknown", StringComparison.Ordinal)
                && status.Contains("container runtime", StringComparison.Ordinal)
                    ? null
                    : status
            );
        }
        finally
        {
            await node.BashAsync("systemctl start containerd");
        }

        await Eventually.HoldsAsync("cpctl status is healthy", RolloutSteps.WaitLimit, async () =>
            await asked.CpctlAsync("status") is { ExitCode: not 0 } status ? status.Output : null
        );
    }

    private static async Task StayReadyAndTakePodsAsync(Node[] others, Node off)
    {
        const string states =
            """get nodes -o jsonpath='{range .items[*]}{.metadata.name}={.status.conditions[?(@.type=="Ready")].status} {end}'""";
        await Eventually.HoldsAsync($"{off.Name} alone is not ready", UnknownWithin, async () =>
        {
            var found = (await LocallyAsync(others[0], states)).Split(' ', StringSplitOptions.RemoveEmptyEntries).ToHashSet();
            return found.SetEquals([$"{off.Name}=Unknown", .. others.Select(node => $"{node.Name}=True")]) ? null : string.Join(' ', found);
        });
        foreach (var node in others)
        {
            var place = $$$"""{"spec": {"nodeName": "{{{node.Name}}}"}}""";
            await LocallyAsync(others[0], $"run on-{node.Name} --image={SharedCluster.PauseImage} --overrides='{place}'");
            await LocallyAsync(others[0], $"wait --for=condition=Ready pod/on-{node.Name} --timeout=120s");
            await LocallyAsync(others[0], $"delete pod on-{node.Name} --wait=false");
        }
    }

    /// <summary>Runs kubectl through the node's local API proxy, because admin.conf names the load balancer.</summary>
    private static Task<string> LocallyAsync(Node node, string arguments) =>
        node.KubectlAsync($"--server=https://127.0.0.1:7443 {arguments}");

    private static Task<string> EtcdManifestAsync(Node node) => node.BashAsync("cat /etc/kubernetes/manifests/etcd-r*.yaml");
}
