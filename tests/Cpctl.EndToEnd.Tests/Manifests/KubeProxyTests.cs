namespace Cpctl.EndToEnd.Tests.Manifests;

/// <summary>The operator restores kube-proxy's DaemonSet after manual changes, also when the spec omits kubeProxy.enabled.</summary>
[Collection(SingleNodeCluster.Collection)]
[Trait("Category", "Soak")]
public sealed class KubeProxyTests(SharedCluster cluster) : IAsyncLifetime
{
    private const string Image =
        "-n kube-system get daemonset kube-proxy --ignore-not-found -o jsonpath='{.spec.template.spec.containers[0].image}'";

    /// <summary>The timeout for a correction. The operator reapplies all manifests every five minutes.</summary>
    private static readonly TimeSpan WaitLimit = TimeSpan.FromMinutes(7);

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync() =>
        await cluster.Nodes[0].KubectlAsync("""patch controlplane cluster --type merge -p '{"spec":{"kubeProxy":{"enabled":true}}}'""");

    [Fact]
    public async Task DaemonSet_OfAWrongVersionOrDeleted_IsCorrectedAlsoWithoutTheField()
    {
        var node = cluster.Nodes[0];
        var image = await node.KubectlAsync(Image);
        Assert.Contains("/kube-proxy:v", image, StringComparison.Ordinal);

        await node.KubectlAsync("-n kube-system set image daemonset/kube-proxy kube-proxy=cpctl.local/kube-proxy:v1.99.0");
        await IsAsync(image);

        await node.KubectlAsync("""patch controlplane cluster --type json -p '[{"op":"remove","path":"/spec/kubeProxy/enabled"}]'""");
        await node.KubectlAsync("-n kube-system delete daemonset kube-proxy");
        await IsAsync(image);
    }

    private Task IsAsync(string image) =>
        Eventually.HoldsAsync($"kube-proxy is {image}", WaitLimit, async () =>
            await cluster.Nodes[0].KubectlAsync(Image) is var found && found == image ? null : $"'{found}'"
        );
}
