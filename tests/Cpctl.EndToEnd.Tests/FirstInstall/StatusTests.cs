using System.Text.Json.Nodes;
using Cpctl.EndToEnd.Tests.Rollouts;

namespace Cpctl.EndToEnd.Tests.FirstInstall;

/// <summary>`cpctl status` gives a report even when no API server answers.</summary>
[Collection(SingleNodeCluster.Collection)]
[Trait("Category", "Nodes")]
public sealed class StatusTests(SharedCluster cluster)
{
    [Fact]
    public async Task Status_ApiUp_ShowsEveryNodeInTableAndJson()
    {
        await ControlPlaneHealth.IsWholeAsync(cluster.Nodes);
        var table = await cluster.Nodes[0].CpctlAsync("status");
        Assert.All(cluster.Nodes, node => Assert.Contains(node.Name, table.Output, StringComparison.Ordinal));
        var json = JsonNode.Parse((await cluster.Nodes[0].CpctlAsync("status", "-o", "json")).Output);
        Assert.Contains("etcd has one voter", json!["notices"]!.ToJsonString(), StringComparison.Ordinal);
        Assert.Contains("DataPlaneReady", table.Output, StringComparison.Ordinal);
    }

    /// <summary>The API server stores a lone dash of a YAML list as null. This policy is incomplete, so no rollout begins.</summary>
    [Fact]
    public async Task Status_AFreeFormListHasNull_NamesTheInvalidField()
    {
        var node = cluster.Nodes[0];
        await cluster
            .Edit()
            .SetAsync("apiServer", "auditPolicy", JsonNode.Parse("""{"rules":[null]}"""), TestContext.Current.CancellationToken);
        try
        {
            await Eventually.HoldsAsync("the status names the field", TimeSpan.FromMinutes(1), async () =>
            {
                var status = await node.CpctlAsync("status");
                return status.Output.Contains("spec.apiServer.auditPolicy", StringComparison.Ordinal) ? null : status.Output + status.Error;
            });
        }
        finally
        {
            await cluster.Edit().SetAsync("apiServer", "auditPolicy", null, TestContext.Current.CancellationToken);
        }

        await ControlPlaneHealth.IsWholeAsync(cluster.Nodes);
    }

    [Fact]
    [Trait("Category", "Full")]
    public async Task Status_ApiDown_AnswersFromTheAgent()
    {
        // Every API server stops: their manifests are set aside on every node and put back afterwards.
        const string Aside = "mkdir -p /root/aside && mv /etc/kubernetes/manifests/kube-apiserver-* /root/aside/";
        const string Back = "mv /root/aside/* /etc/kubernetes/manifests/ 2>/dev/null || true";
        await ControlPlaneHealth.IsWholeAsync(cluster.Nodes);
        try
        {
            foreach (var node in cluster.Nodes)
                await node.BashAsync("kill -STOP $(pgrep -f '[c]pctl agent') && " + Aside);
            // A server that stops by itself would wait for the watches of the frozen agent.
            const string Kill = "pkill -e -KILL -x kube-apiserver || true";
            await Eventually.HoldsAsync("API servers down", TimeSpan.FromMinutes(2), async () =>
                (await cluster.Nodes[0].BashAsync(Kill)).Trim() is { Length: > 0 } killed ? killed : null
            );
            await cluster.Nodes[0].BashAsync("kill -CONT $(pgrep -f '[c]pctl agent')");
            var status = await cluster.Nodes[0].CpctlAsync("status");
            Assert.Contains("agent", status.Output + status.Error, StringComparison.OrdinalIgnoreCase);
            Assert.Contains("ETCD MEMBER", status.Output, StringComparison.Ordinal);
            Assert.NotNull(JsonNode.Parse((await cluster.Nodes[0].CpctlAsync("status", "-o", "json")).Output));
        }
        finally
        {
            foreach (var node in cluster.Nodes)
                await node.BashAsync(Back + "; kill -CONT $(pgrep -f '[c]pctl agent')");
        }

        await ControlPlaneHealth.IsWholeAsync(cluster.Nodes);
    }
}
