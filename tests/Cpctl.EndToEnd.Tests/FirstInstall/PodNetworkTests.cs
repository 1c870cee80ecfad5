using System.Text.Json.Nodes;
using Cpctl.DevCluster.Images;
using Cpctl.DevCluster.Installation;
using Cpctl.DevCluster.Nodes;

namespace Cpctl.EndToEnd.Tests.FirstInstall;

/// <summary>spec.podNetwork with VXLAN and a worker, until it is removed. The other clusters of the tests use direct routes.</summary>
[Collection(HostNetworkingNodes.Collection)]
[Trait("Category", "Nodes")]
public sealed class PodNetworkTests(FreshNodes nodes)
{
    /// <summary>Prints whatever a node has of the pod network, its pods and their host ports.</summary>
    private const string Traces = """
        ls -A /etc/cni/net.d; ls -A /run/cni; ip route show proto 163; ip -o link | grep -E 'cni-cpctl|: veth'
        nft list tables | grep cpctl-pods; iptables-save -t nat | grep CNI-DN-; true
        """;

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(5);

    [Fact]
    public Task PodNetwork_WithVxlan_ConnectsPodsAndLeavesNothing() => nodes.WithNodesAsync(["pods1", "pods2"], async both =>
        {
            var (first, worker) = (both[0], both[1]);
            await nodes.Installer.BootstrapAsync(
                first,
                file => file["spec"]!["podNetwork"] = new JsonObject { ["vxlan"] = "Always" },
                Cancellation
            );
            await nodes.Installer.JoinAsync(first, [worker], worker: true, Cancellation);
            await StartPodsAsync(first);

            await Eventually.HoldsAsync("each node reaches both pods, and the host port of both", Limit, async () =>
            {
                var pods = (await first.KubectlAsync("get pods -l app=web -o jsonpath='{.items[*].status.podIP}'")).Split(' ');
                string[] targets = [.. pods.Select(pod => $"{pod}:2379"), .. both.Select(node => $"{node.Address}:8080")];
                foreach (var node in both)
                    await node.BashAsync($"set -e; for a in {string.Join(' ', targets)}; do curl -sSf -m 3 http://$a/health; done");
                return pods.Length == 2 ? null : $"{pods.Length} pods have an address";
            });
            Assert.Contains("dev cni-cpctl", await worker.BashAsync("ip route show proto 163"), StringComparison.Ordinal);
            (await first.CpctlAsync("verify")).EnsureSuccess();
            await Eventually.ContainsAsync("status says that the policy has no effect", Limit, "such as default/deny", async () =>
                (await first.CpctlAsync("status")).Output
            );

            await new ControlPlaneEdit(first).PatchAsync(new JsonObject { ["podNetwork"] = null }, Cancellation);
            await Eventually.HoldsAsync("nothing is left of the network", Limit, async () =>
                (await first.BashAsync(Traces) + await worker.BashAsync(Traces)).Trim() is { Length: > 0 } left ? left : null
            );
        });

    private Task StartPodsAsync(Node node) =>
        node.ApplyAsync(
            $$"""
            apiVersion: apps/v1
            kind: DaemonSet
            metadata: {name: web, namespace: default}
            spec:
              selector: {matchLabels: {app: web} }
              template:
                metadata: {labels: {app: web} }
                spec:
                  tolerations: [{operator: Exists}]
                  containers:
                  - name: etcd
                    image: "{{ImageNames.Etcd(nodes.Toolchain.Etcd.Version)}}"
                    command: [etcd, --data-dir=/tmp/data, "--listen-client-urls=http://0.0.0.0:2379", "--advertise-client-urls=http://a:1"]
                    ports: [{containerPort: 2379, hostPort: 8080}]
            ---
            apiVersion: networking.k8s.io/v1
            kind: NetworkPolicy
            metadata: {name: deny, namespace: default}
            spec: {podSelector: {} }
            """
        );
}
