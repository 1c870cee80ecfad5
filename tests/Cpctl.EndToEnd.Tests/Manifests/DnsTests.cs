namespace Cpctl.EndToEnd.Tests.Manifests;

/// <summary>Tests the CoreDNS that spec.dns deploys. The test of `cpctl verify` checks that pods resolve names.</summary>
[Collection(SharedCluster.Collection)]
[Trait("Category", "Nodes")]
public sealed class DnsTests(SharedCluster cluster)
{
    private static readonly TimeSpan WaitLimit = TimeSpan.FromMinutes(2);

    [Fact]
    public async Task CoreDns_SeveralNodes_IsSpreadAndMayLoseOnePod()
    {
        var node = cluster.Nodes[0];
        await Eventually.HoldsAsync("the budget of CoreDNS allows one eviction", WaitLimit, async () =>
            await node.KubectlAsync("-n kube-system get pdb coredns -o jsonpath='{.status.currentHealthy}/{.status.disruptionsAllowed}'")
                is var state
            && state == "2/1"
                ? null
                : $"healthy/allowed is {state}"
        );

        var pods = await node.ListAsync("pods", "kube-system", "k8s-app=kube-dns");
        var nodes = pods.Where(pod => pod["metadata"]!["deletionTimestamp"] is null).Select(pod => (string?)pod["spec"]!["nodeName"]);
        Assert.Equal(2, nodes.OfType<string>().Distinct(StringComparer.Ordinal).Count());
    }
}
