namespace Cpctl.EndToEnd.Tests.Faults;

/// <summary>`cpctl status` names faults that the affected node does not see itself.</summary>
[Collection(SharedCluster.Collection)]
[Trait("Category", "Nodes")]
[Trait("Category", "Full")]
public sealed class OutsideViewTests(SharedCluster cluster)
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(3);

    [Fact]
    public async Task Status_FirewallClosesTheApiServerOfTheLeadingOperator_NamesNodeAndPorts()
    {
        await ControlPlaneHealth.IsWholeAsync(cluster.Nodes);
        var leader = (await cluster.Nodes[0].KubectlAsync("get controlplane cluster -o jsonpath={.status.renewedBy}")).Trim();
        var closed = cluster.Nodes.Single(node => node.Name == leader);
        await closed.BashAsync(
            """
            nft add table inet closed
            nft add chain inet closed input '{ type filter hook input priority 0; }'
            nft add rule inet closed input iifname eth0 'tcp flags & (syn | ack) == syn' tcp dport 6443 drop
            """
        );
        try
        {
            await Eventually.HoldsAsync("status names the closed server", Limit, async () =>
                (await closed.CpctlAsync("status")).Output is var text
                && text.Contains($"the API server of {leader} ", StringComparison.Ordinal)
                && text.Contains("open TCP port 6443", StringComparison.Ordinal)
                    ? null
                    : text
            );
        }
        finally
        {
            await closed.BashAsync("nft delete table inet closed");
        }

        await Eventually.HoldsAsync("status is healthy and shows etcd's latency", Limit, async () =>
            await closed.CpctlAsync("status") is var status
            && status.ExitCode == 0
            && status.Output.Contains(" ms", StringComparison.Ordinal)
                ? null
                : status.Output + status.Error
        );
    }
}
