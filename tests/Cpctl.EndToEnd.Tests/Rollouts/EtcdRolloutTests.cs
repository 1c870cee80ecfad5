using System.Text.Json.Nodes;
using Cpctl.DevCluster.Nodes;

namespace Cpctl.EndToEnd.Tests.Rollouts;

/// <summary>
/// Rolls out changes of etcd, which restart the members one at a time. The default run covers such restarts in the upgrade tests.
/// </summary>
[Collection(SharedCluster.Collection)]
[Trait("Category", "Soak")]
public sealed class EtcdRolloutTests(SharedCluster cluster)
{
    [Fact]
    public async Task Changes_WithAndWithoutABrokenMember_RepairItFirstAndFailNoRequest()
    {
        var image = await RepairComesFirstAsync();
        await ClientsGoOnAsync(image);
    }

    /// <summary>A member is down because its image is missing, so the rollout of another image goes to that node first.</summary>
    /// <returns>The image that the cluster had before.</returns>
    private async Task<string> RepairComesFirstAsync()
    {
        var edit = cluster.Edit();
        var before = await edit.SettledAsync();
        var broken = cluster.Nodes[2];
        var image = (
            await broken.BashAsync(
                "grep -ho 'image: .*etcd:.*' /etc/kubernetes/manifests/etcd-r*.yaml | head -1 | cut -d' ' -f2 | tr -d \"'\\\"\""
            )
        ).Trim();
        var other = image + "-once-more";
        foreach (var node in cluster.Nodes)
            await node.BashAsync($"ctr -n k8s.io images tag --force {image} {other}");
        await broken.BashAsync($"ctr -n k8s.io images rm {image}; pkill -KILL -x etcd");
        try
        {
            await Eventually.HoldsAsync("its member to be down", TimeSpan.FromMinutes(2), async () =>
                (await Members.Members.ItemsAsync(cluster.Nodes[0])).Single(item => (string?)item["name"] == broken.Name) is var member
                && (bool?)member["healthy"] != true
                    ? null
                    : member.ToJsonString()
            );

            // Until the load balancer has noticed, a request may be sent to the API server whose etcd is down.
            await Eventually.RetryAsync("the change to be taken", TimeSpan.FromMinutes(1), () =>
                edit.SetAsync("images", "etcd", other, Cancellation)
            );
            var repaired = await edit.WaitAsync(
                "the broken node has the new revision",
                RolloutSteps.WaitLimit,
                all => all.Single(one => one.Name == broken.Name).Current > before,
                Cancellation
            );
            Assert.All(repaired.Where(one => one.Name != broken.Name), one => Assert.Equal(before, one.Current));
            await edit.WaitForRolloutAsync(before, RolloutSteps.WaitLimit, Cancellation);
            await Members.Members.AreAsync(cluster.Nodes[0], cluster.Nodes, TimeSpan.FromMinutes(2));
        }
        finally
        {
            await broken.BashAsync($"ctr -n k8s.io images tag --force {other} {image}");
        }

        return image;
    }

    /// <summary>The image returns together with a new setting, under load, and no API client has to wait.</summary>
    private async Task ClientsGoOnAsync(string image)
    {
        var edit = cluster.Edit();
        await ControlPlaneHealth.IsWholeAsync(cluster.Nodes);
        var before = await edit.SettledAsync();
        await using var load = await cluster.LoadAsync();
        await edit.PatchAsync(
            new JsonObject
            {
                ["images"] = new JsonObject { ["etcd"] = image },
                ["etcd"] = new JsonObject { ["snapshotCount"] = 12345 },
            },
            Cancellation
        );

        var revisions = await edit.WaitForRolloutAsync(before, RolloutSteps.WaitLimit, Cancellation);

        var report = await load.StopAsync(TimeSpan.Zero, Cancellation);
        EtcdInstants.AreAllThatFailed(report, restarts: cluster.Nodes.Count);
        foreach (var node in cluster.Nodes)
            await UsesItsOwnEtcdAsync(node, revisions[0].Target);
    }

    /// <summary>Asserts that the node's etcd has the new setting, and that its API server has returned to it in this revision.</summary>
    private static async Task UsesItsOwnEtcdAsync(Node node, long revision)
    {
        Assert.Contains(
            "--snapshot-count=12345",
            await node.BashAsync("cat /etc/kubernetes/manifests/etcd-r*.yaml"),
            StringComparison.Ordinal
        );
        Assert.DoesNotContain("cpctl-etcd", await node.BashAsync("nft list tables"), StringComparison.Ordinal);
        Assert.Contains(
            $"revision {revision}",
            await node.BashAsync("grep 'connect the API server to its own etcd again' /var/lib/cpctl/journal/agent.jsonl | tail -1"),
            StringComparison.Ordinal
        );
    }
}
