using System.Diagnostics;
using System.Globalization;
using System.Text.Json.Nodes;
using Cpctl.DevCluster.Nodes;

namespace Cpctl.EndToEnd.Tests.Certificates;

/// <summary>
/// All nodes, including a worker, stay off until every leaf certificate has expired, the kubelets' too. They recover by themselves when
/// switched on again.
/// </summary>
[Collection(FreshNodes.Collection)]
[Trait("Category", "Soak")]
public sealed class ExpiredLeavesTests(FreshNodes fresh)
{
    [Fact]
    public async Task Leaves_ExpiredWhileAllNodesWereOff_NodesComeBackByThemselves()
    {
        await fresh.AddLoadBalancerAsync();
        await fresh.WithNodesAsync(["off1", "off2", "off3", "offw"], async all =>
        {
            var (nodes, worker) = (all[..3], all[3]);
            await fresh.Installer.BootstrapAsync(
                nodes[0],
                file => file["spec"]!["certificates"] = new JsonObject { ["leafValidity"] = "2m" },
                Cancellation
            );
            await fresh.Installer.JoinAsync(nodes[0], nodes[1..], cancellationToken: Cancellation);
            await fresh.Installer.JoinAsync(nodes[0], [worker], worker: true, Cancellation);
            await nodes[0].KubectlAsync("wait --for=condition=Ready node/offw --timeout=120s");
            await nodes[0].KubectlAsync("create configmap -n default kept --from-literal=written=before");
            var leaves = await LeavesAsync(nodes[0]);
            await Task.WhenAll(all.Select(node => node.StopAsync(Cancellation)));

            // A certificate may have been renewed just before the stop. From now on none is renewed.
            var last = Latest(leaves, TimeProvider.System.GetUtcNow());
            await Eventually.HoldsAsync("every leaf to have expired", TimeSpan.FromMinutes(4), () =>
                Task.FromResult(TimeProvider.System.GetUtcNow() > last ? null : $"the last one expires at {last:HH:mm:ss}")
            );

            var (watch, started) = (Stopwatch.StartNew(), TimeProvider.System.GetUtcNow());
            await Task.WhenAll(all.Select(node => node.StartAsync(Cancellation)));
            await Eventually.EqualsAsync("the API to answer", TimeSpan.FromMinutes(4), "before", () =>
                nodes[0].KubectlAsync("get configmap -n default kept -o jsonpath={.data.written}")
            );
            Log.Progress.Say($"the API of {nodes[0].Name} answers {watch.Elapsed.TotalSeconds:0.0} s after the start");
            await ControlPlaneHealth.IsWholeAsync(nodes);
            Log.Progress.Say($"everything is well {watch.Elapsed.TotalSeconds:0.0} s after the start");
            await Eventually.HoldsAsync("the worker's kubelet to be back", TimeSpan.FromMinutes(4), () =>
                KubeletProblemAsync(nodes[0], worker, started)
            );
            Log.Progress.Say($"the worker is back {watch.Elapsed.TotalSeconds:0.0} s after the start");
            await Eventually.HoldsAsync("no agent to report an expired leaf", TimeSpan.FromMinutes(2), async () =>
                (await LeavesAsync(nodes[0])).FirstOrDefault(leaf => (string?)leaf["state"] == "Expired")?.ToJsonString()
            );
        });
    }

    /// <summary>
    /// Checks that the worker's kubelet has renewed its lease since the given time and serves /healthz, which proves both of its
    /// certificates. Returns the problem, or null.
    /// </summary>
    private static async Task<string?> KubeletProblemAsync(Node first, Node worker, DateTimeOffset since)
    {
        var heard = await first.KubectlAsync($"get lease -n kube-node-lease {worker.Name} -o jsonpath={{.spec.renewTime}}");
        if (DateTimeOffset.Parse(heard, CultureInfo.InvariantCulture) < since)
            return $"heard of last at {heard}";
        var answer = await first.KubectlAsync($"get --raw /api/v1/nodes/{worker.Name}/proxy/healthz");
        return answer == "ok" ? null : answer;
    }

    private static async Task<IReadOnlyList<JsonNode>> LeavesAsync(Node node) =>
        [.. (await node.CertificatesAsync()).Where(item => (string?)item["renewedBy"] == "agent")];

    private static DateTimeOffset NotAfter(JsonNode leaf) => DateTimeOffset.Parse((string)leaf["notAfter"]!, CultureInfo.InvariantCulture);

    /// <summary>Returns the time by which all leaf certificates have expired, including any issued just before the nodes stopped.</summary>
    private static DateTimeOffset Latest(IReadOnlyList<JsonNode> leaves, DateTimeOffset stopped) =>
        leaves.Select(NotAfter).Append(stopped + TimeSpan.FromMinutes(2)).Max() + TimeSpan.FromSeconds(5);
}
