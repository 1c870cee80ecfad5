using System.Text.Json.Nodes;
using Cpctl.DevCluster.Installation;
using Cpctl.DevCluster.Nodes;

namespace Cpctl.EndToEnd.Tests.FirstInstall;

/// <summary>
/// Two control-plane nodes whose only IPv4 address is loopback. This machine can't reach them: every check runs on a node.
/// </summary>
[Collection(FreshNodes.Collection)]
[Trait("Category", "Soak")]
[Trait("Matrix", "Representative")]
public sealed class IPv6OnlyTests(FreshNodes nodes)
{
    private const string Endpoint = "[fd00:31::1]:6443";
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(4);

    [Fact]
    public Task Cluster_WithoutIPv4_IsInstalledJoinedChangedAndBackedUp() => nodes.WithNodesAsync(["six1", "six2"], async both =>
        {
            var first = both[0];
            await ReplaceIPv4Async(first, own: 1);
            await ReplaceIPv4Async(both[1], own: 2);
            await BootstrapAsync(first);

            await new ControlPlaneEdit(first).SetAsync("apiServer", "eventTTL", "2h", TestContext.Current.CancellationToken);
            await first.BashAsync("timeout 6m cpctl rollout status --watch && pgrep -f 'kube-apiserver.*event-tt[l]=2h'");
            await first.BashAsync(
                "cd /root && cpctl backup create -r $(cpctl backup keygen -o key) -o six.tar.age && cpctl backup verify six.tar.age --identity key --drill"
            );

            var line = await first.BashAsync("cpctl token create | grep 'cpctl join .* --token'");
            await both[1].BashAsync($"shopt -s failglob\n{line}");
            await IsWholeAsync(first);
        });

    private async Task BootstrapAsync(Node first)
    {
        await nodes.WriteConfigurationAsync(first, Endpoint);
        var withDefaults = await first.CpctlAsync("bootstrap", "--config", ControlPlaneFile.Path);
        Assert.Contains("is an IPv4 range, and the address of this node is fd00:31::1", withDefaults.Error, StringComparison.Ordinal);

        await nodes.WriteConfigurationAsync(first, change: file =>
        {
            file["spec"]!.AsObject().Remove("controlPlaneEndpoint");
            file["spec"]!["networking"] = new JsonObject { ["podSubnet"] = "fd00:10:244::/56", ["serviceSubnet"] = "fd00:10:96::/108" };
        });
        (await first.CpctlAsync("bootstrap", "--config", ControlPlaneFile.Path)).EnsureSuccess();
    }

    private static async Task IsWholeAsync(Node first)
    {
        await Eventually.HoldsAsync("both API servers are behind the Service kubernetes", Limit, async () =>
        {
            await first.BashAsync("curl -sSgf -m 3 --cacert /etc/kubernetes/pki/ca.crt 'https://[fd00:10:96::1]/readyz'");
            var addresses = await first.KubectlAsync("get endpoints kubernetes -o jsonpath='{.subsets[*].addresses[*].ip}'");
            return addresses == "fd00:31::1 fd00:31::2" ? null : addresses;
        });
        await first.KubectlAsync("wait controlplane/cluster node/six1 node/six2 --for=condition=Ready --timeout=3m --request-timeout=4m");
        Assert.Contains("https://[fd00:31::2]:2379, false", await first.EtcdctlAsync("member list"), StringComparison.Ordinal);
        await first.BashAsync("set -o pipefail; (cpctl verify && cpctl status) 2>&1 | tee /var/log/tests/verify >&2");
    }

    /// <summary>Replaces IPv4 with IPv6 on a node, because the container engine gives nodes only IPv4.</summary>
    private static Task<string> ReplaceIPv4Async(Node node, int own) =>
        node.BashAsync(
            $"""
            set -e
            sysctl -q -w net.ipv6.conf.all.disable_ipv6=0 net.ipv6.conf.all.forwarding=1
            ip -4 addr flush dev eth0
            ip addr add fd00:31::{own}/64 dev eth0 nodad
            ip -6 route add default via fd00:31::ffff
            """
        );
}
