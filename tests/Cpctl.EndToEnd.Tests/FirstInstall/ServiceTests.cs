namespace Cpctl.EndToEnd.Tests.FirstInstall;

/// <summary>
/// kube-proxy leads to the pods behind a Service, and to the API server behind "kubernetes", from every node and from its pods.
/// </summary>
[Collection(SharedCluster.Collection)]
[Trait("Category", "Nodes")]
[Trait("Matrix", "Representative")]
public sealed class ServiceTests(SharedCluster cluster)
{
    private const string Address = "10.96.77.77";
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(3);

    [Fact]
    public async Task Service_OfADeployment_AnswersOnEveryNodeAndInItsPods()
    {
        var first = cluster.Nodes[0];
        await first.ApplyAsync("apiVersion: v1\nkind: Namespace\nmetadata: {name: service-test}");
        await first.ApplyAsync(HttpDaemonSet.WithService("service-test", cluster.EtcdImage, $"clusterIP: {Address}"));
        foreach (var node in cluster.Nodes)
        {
            await Eventually.HoldsAsync($"the Service answers on {node.Name}", Limit, async () =>
                (await node.BashAsync($"curl -sS -m 3 http://{Address}/health")).Contains("true", StringComparison.Ordinal)
                    ? null
                    : "another answer"
            );
            await node.BashAsync("curl -sS -m 3 --cacert /etc/kubernetes/pki/ca.crt https://10.96.0.1/livez");
        }
        await Eventually.HoldsAsync("every node's pod is ready", Limit, async () =>
            await first.KubectlAsync("-n service-test get daemonset answers -o jsonpath={.status.numberReady}") is var ready
            && ready.Trim() == $"{cluster.Nodes.Count}"
                ? null
                : $"{ready} are"
        );
        var pods = await first.ListAsync("pods", "service-test");
        Assert.Equal(cluster.Nodes.Count, pods.Count);
        foreach (var pod in pods)
        {
            await first.KubectlAsync(
                $"-n service-test exec {pod["metadata"]!["name"]} -- etcdctl --endpoints=http://{Address}:80 endpoint health"
            );
        }
        await first.KubectlAsync("delete namespace service-test --wait=false");
    }
}
