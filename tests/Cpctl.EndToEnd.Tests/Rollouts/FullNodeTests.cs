using System.Text.Json.Nodes;

namespace Cpctl.EndToEnd.Tests.Rollouts;

/// <summary>With a real kubelet and authorizer, an API server rollout waits at a node that has no CPU left, and evicts no pod.</summary>
[Collection(SingleNodeCluster.Collection)]
[Trait("Category", "Soak")]
public sealed class FullNodeTests(SharedCluster cluster)
{
    [Fact]
    public async Task ApiServerSetting_ANodeIsFull_WaitsThereAndEvictsNothing()
    {
        var (node, edit) = (cluster.Nodes[0], cluster.Edit());
        var before = await edit.SettledAsync();

        // The sum of requests needs every mirror pod, and the pods of DNS.
        await ControlPlaneHealth.IsWholeAsync(cluster.Nodes);
        (await node.CpctlAsync("rollout", "status", "--watch", "--timeout", "5m")).EnsureSuccess();
        var allocatable = Milli((await node.GetAsync("nodes", node.Name))["status"]!["allocatable"]!["cpu"]);
        var requests = await node.KubectlAsync(
            $"get pods -A --field-selector spec.nodeName={node.Name},status.phase!=Failed,status.phase!=Succeeded "
                + "-o jsonpath='{.items[*].spec.containers[*].resources.requests.cpu}'"
        );
        var free = allocatable - requests.Split(' ', StringSplitOptions.RemoveEmptyEntries).Sum(text => Milli(text));
        await node.ApplyAsync(
            $$"""
            apiVersion: v1
            kind: Pod
            metadata: {name: filler, namespace: default}
            spec:
              nodeName: {{node.Name}}
              hostNetwork: true
              automountServiceAccountToken: false
              containers:
              - name: pause
                image: {{SharedCluster.PauseImage}}
                resources:
                  requests: {cpu: {{free - 40}}m}
            """
        );
        try
        {
            await node.KubectlAsync("-n default wait pod/filler --for=condition=Ready --timeout=120s");
            await edit.SetAsync("apiServer", "eventTTL", "95m", Cancellation);

            await Eventually.ContainsAsync("the rollout says why it waits", RolloutSteps.WaitLimit, "m of CPU", async () =>
                (await node.CpctlAsync("rollout", "status")).Output
            );
            Assert.Equal("Running", (string?)(await node.GetAsync("pods", "filler", "default"))["status"]!["phase"]);
        }
        finally
        {
            await node.KubectlAsync("-n default delete pod filler --grace-period=1");
        }

        await edit.WaitForRolloutAsync(before, RolloutSteps.WaitLimit, Cancellation);
    }

    private static int Milli(JsonNode? quantity) =>
        ((string)quantity!).Trim() is [.. var milli, 'm']
            ? int.Parse(milli, System.Globalization.CultureInfo.InvariantCulture)
            : 1000 * int.Parse((string)quantity!, System.Globalization.CultureInfo.InvariantCulture);
}
