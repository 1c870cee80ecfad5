using System.Text.Json.Nodes;
using Cpctl.DevCluster.Installation;
using Cpctl.DevCluster.Load;
using Cpctl.DevCluster.Nodes;
using Cpctl.EndToEnd.Tests.Rollouts;

namespace Cpctl.EndToEnd.Tests.Machines;

/// <summary>The API endpoint of a cluster is moved away from its first node's address, by the command and by edits of the spec.</summary>
[Collection(FreshNodes.Collection)]
[Trait("Category", "Soak")]
public sealed class EndpointMoveTests(FreshNodes nodes)
{
    private const string Name = "api.example.org";

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(4);

    private string Address => nodes.VirtualAddressInstaller.VirtualAddress!;

    [Fact]
    public Task Endpoint_MovesUnderLoad_BadOnesAreNotUsedAndNoRequestFails() =>
        nodes.WithNodesAsync(["move1", "move2", "move3"], async all =>
        {
            foreach (var node in all)
                await node.BashAsync($"echo '{Address} {Name}' >> /etc/hosts");

            var first = all[0];
            await nodes.Installer.BootstrapAsync(
                first,
                file => file["spec"]!["controlPlaneEndpoint"] = $"{first.Address}:6443",
                Cancellation
            );
            await JoinAsync(first, all[1], first.Address);
            await first.BashAsync("cp /etc/kubernetes/admin.conf /root/old.conf");
            await using var load = await ClusterLoad.StartAsync([first], null, new LoadOptions { EtcdWritesPerSecond = 10 }, Cancellation);

            await MoveByCommandAsync(first);
            await UseAsync(all[..2], Address);
            await MoveByEditsAsync(all);

            var report = await load.StopAsync(TimeSpan.Zero, Cancellation);
            Log.Progress.Say($"{report.Api.Sum(way => way.Requests)} requests, {report.Faults().Count} faults");
            Assert.Empty(report.Faults());
            await first.BashAsync("kubectl --kubeconfig /root/old.conf get nodes");

            await all[1].BashAsync($"ip route add prohibit {Address}");
            await SaysAsync(first, "EndpointReachable", "PartlyUnreachable: move2 can't reach");
            Assert.Contains(
                "\ncpctl_endpoint_unreachable_nodes 1",
                await first.BashAsync("curl -s http://127.0.0.1:10291/metrics"),
                StringComparison.Ordinal
            );
            await all[1].BashAsync($"ip route del prohibit {Address}");
            await SaysAsync(first, "EndpointReachable", "AsExpected: 3 of 3");
            Assert.Contains("EndpointUnreachable", await first.KubectlAsync("get events -A"), StringComparison.Ordinal);
        });

    private async Task MoveByCommandAsync(Node first)
    {
        await MoveAsync(first, 3, "does not lead to this cluster", Address);

        // etcd has another CA, as another cluster has.
        await MoveAsync(first, 3, "no valid certificate", $"{first.Address}:2379", "--partial");
        await MoveAsync(first, 2, "loopback", "127.0.0.1:7443");
        await MoveAsync(first, 2, "is not an endpoint", "api:port");

        await new ControlPlaneEdit(first).SetAsync("virtualIP", "address", Address, Cancellation);
        await Eventually.HoldsAsync("the virtual address answers", Limit, async () =>
            await first.CpctlAsync("endpoint", "move", Name, "--dry-run") is { ExitCode: not 0 } run ? run.Error : null
        );
        Assert.Equal($"{first.Address}:6443", (string?)(await first.ControlPlaneAsync())["spec"]!["controlPlaneEndpoint"]);
        await MoveAsync(first, 0, $"The endpoint is {Address}:6443.", Address, "--timeout", "4m");
    }

    private async Task MoveByEditsAsync(Node[] all)
    {
        var first = all[0];
        var edit = new ControlPlaneEdit(first);
        await edit.PatchAsync(new JsonObject { ["controlPlaneEndpoint"] = $"{Name}:6433" }, Cancellation);
        await SaysAsync(first, "Ready", "move1, move2 can't reach");
        await JoinAsync(first, all[2], Address);
        await UseAsync(all, Address);

        await edit.PatchAsync(new JsonObject { ["controlPlaneEndpoint"] = $"{Name}:6443" }, Cancellation);
        await UseAsync(all, Name);
        await SaysAsync(first, "Ready", "AsExpected");
    }

    private static async Task MoveAsync(Node node, int exitCode, string text, params string[] arguments)
    {
        var run = await node.CpctlAsync(["endpoint", "move", .. arguments]);
        Log.Progress.Say(run.Error + run.Output);
        Assert.Contains(text, run.Error + run.Output, StringComparison.Ordinal);
        Assert.Equal(exitCode, run.ExitCode);
    }

    private static async Task JoinAsync(Node first, Node worker, string host)
    {
        var printed = (await first.CpctlAsync("token", "create", "--worker")).EnsureSuccess().Output;
        Assert.Contains($"join {host}:6443 ", printed, StringComparison.Ordinal);
        var line = JoinCommandLine.Parse(printed);
        (
            await worker.CpctlAsync("join", $"{host}:6443", "--token", line.Token, "--ca-cert-hash", line.AuthorityHash, "--worker")
        ).EnsureSuccess();
    }

    private static Task UseAsync(Node[] all, string host) => Eventually.HoldsAsync($"everything names {host}", Limit, async () =>
        {
            List<string> texts =
            [
                await all[0].BashAsync("grep server: /etc/kubernetes/admin.conf"),
                await all[0].KubectlAsync("-n kube-public get configmap cluster-info -o yaml"),
            ];
            foreach (var node in all)
            {
                texts.AddRange(
                    await node.BashAsync("cat /etc/kubernetes/kubelet.conf"),
                    await node.BashAsync("cat /var/lib/cpctl/node.json")
                );
            }

            return texts.Find(text => !text.Contains($"{host}:6443", StringComparison.Ordinal));
        });

    private static Task SaysAsync(Node node, string type, string text) => Eventually.HoldsAsync($"{type} says {text}", Limit, async () =>
        {
            var condition = await new ControlPlaneEdit(node).ConditionAsync(type);
            var said = $"{condition?["reason"]}: {condition?["message"]}";
            if (!said.Contains(text, StringComparison.Ordinal))
                return said;
            Log.Progress.Say($"{type}: {said}");
            return null;
        });
}
