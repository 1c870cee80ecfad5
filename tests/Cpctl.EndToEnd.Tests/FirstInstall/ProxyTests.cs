namespace Cpctl.EndToEnd.Tests.FirstInstall;

/// <summary>With proxy variables that name a dead HTTP proxy, cpctl says so and reaches the cluster without the proxy.</summary>
[Collection(FreshNodes.Collection)]
[Trait("Category", "Soak")]
public sealed class ProxyTests(FreshNodes nodes)
{
    private const string Proxy = "HTTPS_PROXY=http://127.0.0.1:9 HTTP_PROXY=http://127.0.0.1:9";

    [Fact]
    public Task Bootstrap_ProxyThatSwallowsClusterTraffic_IsToldOfAndNotUsed() => nodes.WithNodeAsync("proxy1", async node =>
        {
            await nodes.WriteConfigurationAsync(node);
            var found = await node.BashAsync($"{Proxy} cpctl preflight --config /etc/cpctl/cluster.yaml");
            Assert.Contains("Set NO_PROXY=", found, StringComparison.Ordinal);

            await node.BashAsync($"{Proxy} cpctl bootstrap --config /etc/cpctl/cluster.yaml");
            await node.BashAsync($"{Proxy} cpctl status");
            await ControlPlaneHealth.IsWholeAsync([node]);
        });
}
