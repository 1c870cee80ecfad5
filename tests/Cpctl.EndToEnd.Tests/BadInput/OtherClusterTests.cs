using Cpctl.DevCluster.Installation;

namespace Cpctl.EndToEnd.Tests.BadInput;

/// <summary>`cpctl bootstrap` refuses to run on a node that belongs to another cluster, and changes nothing.</summary>
[Collection(SharedCluster.Collection)]
[Trait("Category", "Nodes")]
public sealed class OtherClusterTests(SharedCluster cluster)
{
    [Fact]
    public async Task Bootstrap_OnANodeOfAnotherCluster_IsRefusedAndChangesNothing()
    {
        const string Other = "/root/other-cluster.yaml";
        const string Sums = "sha256sum /etc/kubernetes/manifests/* /var/lib/cpctl/node.json /var/lib/cpctl/signers/*";
        var node = cluster.Nodes[1];
        var file = await cluster.Nodes[0].ReadFileAsync(ControlPlaneFile.Path, Cancellation);
        await node.WriteFileAsync(Other, file.Replace(cluster.Endpoint, node.Address + ":6443", StringComparison.Ordinal), Cancellation);
        var manifests = await node.BashAsync(Sums);

        var result = await node.CpctlAsync("bootstrap", "--config", Other);

        result.FailsWith(3, "cpctl reset");
        Assert.Equal(manifests, await node.BashAsync(Sums));
    }
}
