using System.Text.Json.Nodes;
using Cpctl.DevCluster.Nodes;

namespace Cpctl.EndToEnd.Tests.Members;

/// <summary>Checks that nodes work in a role, in the API and on their disks.</summary>
internal static class Roles
{
    public static readonly TimeSpan Limit = TimeSpan.FromMinutes(5);

    private const string Label = "node-role.kubernetes.io/control-plane";

    /// <summary>Waits until the node's object, agent, label and taint all have the role.</summary>
    /// <param name="hasTaints">False for a cluster whose control-plane nodes run ordinary pods.</param>
    public static Task HasAsync(Node asked, Node node, string role, bool hasTaints = true) =>
        Eventually.HoldsAsync($"{node.Name} has role {role}", Limit, async () =>
        {
            var (own, registered) = (await asked.GetAsync("controlplanenodes", node.Name), await asked.GetAsync("nodes", node.Name));
            var found = (
                (string?)own["spec"]!["role"],
                (string?)own["spec"]!["desiredRole"],
                (string?)own["status"]?["role"],
                (string?)own["status"]?["phase"],
                registered["metadata"]!["labels"]![Label] is not null,
                registered["spec"]!["taints"]?.AsArray().Any(taint => (string?)taint!["key"] == Label) == true
            );
            return found == (role, null, role, "Ready", role != "worker", hasTaints && role != "worker") ? null : found.ToString();
        });

    /// <summary>Asserts that a demoted node runs nothing of the control plane, and has only a worker's keys.</summary>
    public static async Task IsCleanAsync(Node asked, Node node)
    {
        await HasAsync(asked, node, "worker");
        var keys = await node.BashAsync(
            "grep -rlE 'PRIVATE KEY|client-key-data|secretbox:' /etc/kubernetes /var/lib/cpctl --exclude-dir=bin --exclude-dir=member "
                + "| grep -vE '/(agent|kubelet|kubelet-client|machine/sealing).key$' || true"
        );
        Assert.Equal("", keys.Trim());
        Assert.Equal("", (await node.BashAsync("pgrep -l 'etcd|kube-apiserver|kube-scheduler|kube-controller' || true")).Trim());
        Assert.Equal(
            "",
            (
                await node.BashAsync(
                    "nft list tables | grep cpctl | grep -v pods; ls -d /var/lib/etcd/member /var/lib/cpctl/signers 2>/dev/null; true"
                )
            ).Trim()
        );
        Assert.Null((await asked.GetAsync("secrets", "signers", "cpctl-system"))["data"]![node.Name]);
    }

    public static async Task<JsonNode?> StatusAsync(Node asked) => (await asked.ControlPlaneAsync())["status"]!["controlPlane"];
}
