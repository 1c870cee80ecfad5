namespace Cpctl.EndToEnd.Tests.Machines;

/// <summary>
/// A control-plane node applies a NodePool's machine configuration, reboots on request, and reverts the configuration afterwards.
/// </summary>
[Collection(SharedCluster.Collection)]
[Trait("Category", "Nodes")]
public sealed class MachineTests(SharedCluster cluster)
{
    /// <summary>
    /// The spec of the test's NodePool. Its sysctl is local to the node's network namespace, because nodes share the host's kernel.
    /// </summary>
    private const string Spec = """
        machine:
          sysctls: {net.core.somaxconn: "8191"}
          files:
          - {path: /etc/motd, content: "Managed by the cluster\n"}
          - {path: /etc/shipper/token, secret: {name: shipper, key: token}, mode: "0640", owner: "root:adm", restart: [shipper.service]}
          units:
          - name: shipper.service
            content: "[Service]\nExecStart=/bin/sleep infinity\n[Install]\nWantedBy=multi-user.target\n"
          containerd:
            config: "[plugins.'io.containerd.grpc.v1.cri']\nmax_concurrent_downloads = 7\n"
        """;

    private const string Look =
        "sysctl -n net.core.somaxconn; cat /etc/motd /etc/containerd/config.toml; systemctl is-active shipper; true";

    [Fact]
    public async Task Machine_ConfiguredRebootedAndTakenOutOfItsPool_IsAsItWasBefore()
    {
        var (first, node) = (cluster.Nodes[0], cluster.Nodes[2]);
        var pool = new TestPool(first, "configured");
        var (before, etcd) = (await node.BashAsync(Look), await node.BashAsync("pgrep --oldest -x etcd"));
        await first.KubectlAsync("create secret generic shipper -n cpctl-system --from-literal=token=for-root-only");
        await pool.ApplyAsync(Spec);

        await pool.AddAsync(node);

        await pool.SaysAsync("AsExpected", nodes: 1);
        Assert.Matches("(?s)^8191\nManaged by the cluster\n.*max_concurrent_downloads = 7.*\nactive\n$", await node.BashAsync(Look));
        Assert.Equal(
            "640 root:adm\nfor-root-only",
            (await node.BashAsync("stat -c '%a %U:%G' /etc/shipper/token; cat /etc/shipper/token")).Trim()
        );
        Assert.Equal(etcd, await node.BashAsync("pgrep --oldest -x etcd"));
        Assert.Matches(
            "file /etc/shipper/token +Secret shipper, key token +NodePool configured",
            (await first.CpctlAsync("node", "describe", node.Name)).Output
        );

        // The machine service has loaded OpenSSL by now, and no library of the host.
        var maps = await node.BashAsync("grep -o '/.*\\.so.*' /proc/$(systemctl show --value --property=MainPID cpctl-machine)/maps");
        Assert.Contains("libcrypto", maps, StringComparison.Ordinal);
        Assert.All(maps.Trim().Split('\n'), file => Assert.StartsWith("/var/lib/cpctl/bin/", file, StringComparison.Ordinal));

        await node.BashAsync("touch /run/before-the-reboot");
        (await first.CpctlAsync("node", "reboot", node.Name)).EnsureSuccess();

        await node.BashAsync("test ! -e /run/before-the-reboot && systemctl is-active shipper");
        await node.BashAsync("grep -q 'stop kube-apiserver for the shutdown' /var/lib/cpctl/journal/agent.jsonl");

        await Eventually.HoldsAsync("the reboot's grant is released", TimeSpan.FromMinutes(1), async () =>
            (await first.GetAsync("controlplanes", "cluster"))["status"]?["gate"]?.ToJsonString()
        );

        await pool.RemoveAsync(node);

        await Eventually.RetryAsync("the machine service has nothing left to do", TimeSpan.FromMinutes(3), () =>
            node.BashAsync("test ! -e /var/lib/cpctl/machine/request.json && test ! -e /etc/shipper/token")
        );
        Assert.Equal(before, await node.BashAsync(Look));
        Assert.Null((await first.GetAsync("nodes", node.Name))["spec"]?["unschedulable"]);
        await first.KubectlAsync("delete nodepool/configured secret/shipper -n cpctl-system");
        await ControlPlaneHealth.IsWholeAsync(cluster.Nodes);
    }
}
