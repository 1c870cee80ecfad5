using System.Globalization;
using System.Text.Json.Nodes;
using Cpctl.DevCluster.Images;
using Cpctl.DevCluster.Nodes;

namespace Cpctl.EndToEnd.Tests.FirstInstall;

/// <summary>
/// Nodes, pods and a Service get both IPv4 and IPv6 addresses. cpctl refuses dual stack for releases that have it only as an alpha feature.
/// </summary>
[Collection(FreshNodes.Collection)]
[Trait("Category", "Soak")]
public sealed class DualStackTests(FreshNodes nodes)
{
    private const int FirstMinor = 21;
    private const string First = "fd00:30::21";
    private const string Next = "fd00:30::22";
    private const string OfWorker = "fd00:30::23";
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(4);

    [Fact]
    public Task Bootstrap_RangesOfBothFamilies_NodePodsAndServicesHaveBothAddresses() => nodes.WithNodeAsync("dual1", async node =>
        {
            await nodes.WriteConfigurationAsync(
                node,
                await nodes.Installer.EndpointAsync(node, TestContext.Current.CancellationToken),
                file =>
                    file["spec"]!["networking"] = new JsonObject
                    {
                        ["podSubnet"] = "10.244.0.0/16,fd00:10:244::/56",
                        ["serviceSubnet"] = "10.96.0.0/12,fd00:10:96::/108",
                    }
            );
            if (int.Parse(nodes.Toolchain.Kubernetes.Version.Split('.')[1], CultureInfo.InvariantCulture) < FirstMinor)
            {
                var refused = await node.CpctlAsync("bootstrap", "--config", "/etc/cpctl/cluster.yaml");
                Assert.Contains("dual stack was an alpha feature", refused.Error, StringComparison.Ordinal);
                return;
            }

            var lacking = await node.CpctlAsync("bootstrap", "--config", "/etc/cpctl/cluster.yaml");
            Assert.Contains("has no lasting IPv6 address", lacking.Error, StringComparison.Ordinal);
            await AddIPv6Async(node, First);

            await node.BashAsync("cpctl bootstrap --config /etc/cpctl/cluster.yaml");
            await ControlPlaneHealth.IsWholeAsync([node]);
            await IsAtAsync(node, First);
            await ServiceAnswersAsync(node);
            await WorkerJoinsAsync(node);

            await node.BashAsync($"ip addr del {First}/64 dev eth0; ip addr add {Next}/64 dev eth0 nodad");
            await IsAtAsync(node, Next);
            await ControlPlaneHealth.IsWholeAsync([node]);
        });

    /// <summary>Adds IPv6 to a node, because the container engine gives nodes only IPv4.</summary>
    private static Task<string> AddIPv6Async(Node node, string address) =>
        node.BashAsync(
            $$"""
            set -e
            for f in all default eth0; do echo 0 > /proc/sys/net/ipv6/conf/$f/disable_ipv6; done
            echo 1 > /proc/sys/net/ipv6/conf/all/forwarding
            ip addr add {{address}}/64 dev eth0 nodad
            ip -6 route replace default dev eth0
            """
        );

    private async Task WorkerJoinsAsync(Node first)
    {
        await nodes.WithNodeAsync("dual2", async worker =>
        {
            await AddIPv6Async(worker, OfWorker);
            await nodes.Installer.JoinAsync(first, [worker], worker: true, TestContext.Current.CancellationToken);
            await Eventually.HoldsAsync("the worker has both addresses", Limit, () => AddressProblemAsync(first, worker, OfWorker));
        });

        await first.KubectlAsync("delete node/dual2 controlplanenode/dual2 --ignore-not-found");
    }

    /// <summary>Checks that the Node has both addresses and an IPv6 pod range. Returns the problem, or null.</summary>
    private static async Task<string?> AddressProblemAsync(Node first, Node node, string second)
    {
        var known = await first.KubectlAsync(
            $"get node {node.Name} -o jsonpath='{{.status.addresses[?(@.type==\"InternalIP\")].address}} {{.spec.podCIDRs[1]}}'"
        );
        return known.StartsWith($"{node.Address} {second} fd00:10:244:", StringComparison.Ordinal) ? null : $"its Node has {known}";
    }

    /// <summary>Waits until the Node has both addresses, and its API server answers at both with a valid certificate.</summary>
    private static Task IsAtAsync(Node node, string second) => Eventually.HoldsAsync($"{node.Name} at {second}", Limit, async () =>
        {
            await node.BashAsync(
                $"set -e; for a in {node.Address} '[{second}]'; do curl -sSgf -m 3 --cacert /etc/kubernetes/pki/ca.crt https://$a:6443/readyz; done"
            );
            return await AddressProblemAsync(node, node, second);
        });

    private async Task ServiceAnswersAsync(Node node)
    {
        var image = ImageNames.Etcd(nodes.Toolchain.Etcd.Version);
        await node.ApplyAsync(HttpDaemonSet.WithService("default", image, "ipFamilyPolicy: RequireDualStack"));
        var addresses = (await node.GetAsync("services", "answers", "default"))["spec"]!["clusterIPs"]!
            .AsArray()
            .Select(address => (string)address!)
            .ToList();
        Assert.Equal(2, addresses.Count);
        Assert.StartsWith("fd00:10:96:", addresses[1], StringComparison.Ordinal);
        await Eventually.HoldsAsync("the Service answers in both families", Limit, async () =>
        {
            var answers = await node.BashAsync(
                $"set -e; for a in {addresses[0]} '[{addresses[1]}]'; do curl -sSgf -m 3 http://$a/health; done"
            );
            return answers.Split("\"true\"").Length == 3 ? null : answers;
        });
    }
}
