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

    // etcd's image has what this takes: a server that answers plain HTTP, and a client of it.
    [Fact]
    public async Task Service_OfADeployment_AnswersOnEveryNodeAndInItsPods()
    {
        var first = cluster.Nodes[0];
        await first.ApplyAsync(
            $$"""
            apiVersion: v1
            kind: Namespace
            metadata: {name: service-test}
            ---
            apiVersion: apps/v1
            kind: DaemonSet
            metadata: {name: answers, namespace: service-test}
            spec:
              selector: {matchLabels: {app: answers} }
              template:
                metadata: {labels: {app: answers} }
                spec:
                  containers:
                  - name: etcd
                    image: "{{cluster.EtcdImage}}"
                    command: [etcd, --data-dir=/tmp/data, "--listen-client-urls=http://0.0.0.0:2379", "--advertise-client-urls=http://127.0.0.1:2379"]
            ---
            apiVersion: v1
            kind: Service
            metadata: {name: answers, namespace: service-test}
            spec: {clusterIP: {{Address}}, selector: {app: answers}, ports: [{port: 80, targetPort: 2379}]}
            """
        );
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
