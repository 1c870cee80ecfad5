using Cpctl.EndToEnd.Tests.Machines;

namespace Cpctl.EndToEnd.Tests.BadInput;

/// <summary>On an unsuitable machine, the preflight checks list every problem with its remedy, and change nothing.</summary>
[Collection(FreshNodes.Collection)]
[Trait("Category", "Nodes")]
public sealed class PreflightTests(FreshNodes nodes)
{
    [Fact]
    public async Task Bootstrap_PortTakenAndDataLeft_ReportsBothAndChangesNothing()
    {
        var node = await nodes.BareAsync();
        await nodes.WriteConfigurationAsync(node);
        await node.BashAsync("mkdir -p /var/lib/etcd/member && echo x > /var/lib/etcd/member/left");
        await node.BashAsync(
            "setsid openssl s_server -accept 2379 -nocert >/dev/null 2>&1 & for i in $(seq 50); do ss -Hltn 'sport = :2379' | grep -q . && exit 0; sleep 0.1; done; exit 1"
        );
        try
        {
            var before = await node.FilesAsync();
            var result = await node.CpctlAsync("bootstrap", "--config", "/etc/cpctl/cluster.yaml");
            Assert.NotEqual(0, result.ExitCode);
            Assert.Contains("2379", result.Error, StringComparison.Ordinal);
            Assert.Contains("/var/lib/etcd", result.Error, StringComparison.Ordinal);
            Assert.Equal(before, await node.FilesAsync());
        }
        finally
        {
            await node.BashAsync("pkill openssl; rm -rf /var/lib/etcd/member");
        }
    }

    [Fact]
    public async Task Preflight_WrongSettings_AreFoundThenFixedOnce()
    {
        var node = await nodes.BareAsync();
        await nodes.WriteConfigurationAsync(node);
        string[] preflight = ["preflight", "--config", "/etc/cpctl/cluster.yaml"];
        await node.BashAsync("sysctl -q -w net.ipv4.ip_forward=0; echo {} > /etc/cni/net.d/10-flannel.conflist");
        try
        {
            var before = await node.FilesAsync();
            var found = await node.CpctlAsync([.. preflight, "--fix", "--dry-run", "-o", "json"]);
            Assert.Equal(before, await node.FilesAsync());
            foreach (var check in new[] { "sysctls", "network-leftovers" })
                Assert.Contains($"would fix {check}: ", found.Error, StringComparison.Ordinal);

            var mended = await node.CpctlAsync([.. preflight, "--fix"]);
            Assert.True(mended.ExitCode == 0, mended.Output + mended.Error);
            Assert.DoesNotContain("sysctls", mended.Output, StringComparison.Ordinal);
            Assert.Equal("1", (await node.BashAsync("sysctl -n net.ipv4.ip_forward")).Trim());
            Assert.Contains("nothing to fix", (await node.CpctlAsync([.. preflight, "--fix"])).Error, StringComparison.Ordinal);
        }
        finally
        {
            await node.BashAsync(
                "sysctl -q -w net.ipv4.ip_forward=1; rm -rf /etc/sysctl.d/cpctl.conf /etc/modules-load.d/cpctl.conf /etc/cni/net.d/10-flannel.conflist /var/lib/cpctl/archive"
            );
        }
    }

    [Fact]
    public async Task Bootstrap_KubeletOfAnotherCluster_IsRefusedAndRunsOn()
    {
        var node = await nodes.AddAsync("theirs1");
        await nodes.WriteConfigurationAsync(node);
        await node.WriteFileAsync(
            "/srv/theirs.conf",
            """
            {apiVersion: v1, kind: Config, current-context: theirs, clusters: [{name: theirs, cluster: {server: "https://127.0.0.1:7443"}}],
             contexts: [{name: theirs, context: {cluster: theirs, user: node}}], users: [{name: node, user: {token: secret}}]}
            """,
            TestContext.Current.CancellationToken
        );
        await PackagedKubelet.RunAsync(node, "/srv/theirs.conf");

        // Take the oldest process, because a program that the kubelet starts briefly has the kubelet's name.
        var before = await node.BashAsync("pgrep --oldest -x kubelet");

        var result = await node.CpctlAsync("bootstrap", "--config", "/etc/cpctl/cluster.yaml");

        result.FailsWith(3, "another cluster, that of /srv/theirs.conf");
        Assert.Equal(before, await node.BashAsync("pgrep --oldest -x kubelet"));
        await nodes.RemoveAsync(node);
    }

    [Fact]
    public async Task Bootstrap_NotRoot_IsRefused()
    {
        var node = await nodes.BareAsync();
        await nodes.WriteConfigurationAsync(node);
        var result = await node.ExecAsync(
            ["setpriv", "--reuid=65534", "--clear-groups", "cpctl", "bootstrap", "--config", "/etc/cpctl/cluster.yaml"],
            cancellationToken: TestContext.Current.CancellationToken
        );
        Assert.NotEqual(0, result.ExitCode);
        Assert.Contains("root", result.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Bootstrap_NoContainerdAndNoKubelet_ReportsBoth()
    {
        var node = await nodes.BareAsync();
        await nodes.WriteConfigurationAsync(node);
        var result = await node.ExecAsync(
            [
                "unshare",
                "-m",
                "bash",
                "-c",
                "mount -t tmpfs none /run/containerd && mount -t tmpfs none /opt/kubernetes && exec cpctl bootstrap --config /etc/cpctl/cluster.yaml",
            ],
            cancellationToken: TestContext.Current.CancellationToken
        );
        Assert.NotEqual(0, result.ExitCode);
        Assert.Contains("containerd", result.Error, StringComparison.Ordinal);
        Assert.Contains("kubelet", result.Error, StringComparison.Ordinal);
    }
}
