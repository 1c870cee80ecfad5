using Cpctl.DevCluster.Clusters;
using Cpctl.DevCluster.Nodes;

namespace Cpctl.EndToEnd.Tests.Machines;

/// <summary>Tests the node containers themselves, on which all other end-to-end tests run.</summary>
[Collection(FreshNodes.Collection)]
[Trait("Category", "Nodes")]
public sealed class NodeTests(FreshNodes nodes)
{
    [Fact]
    public async Task Exec_InputAndExitCode_PassUnchanged()
    {
        var node = await nodes.BareAsync();
        var result = await node.ExecAsync(["sh", "-c", "cat; echo trouble >&2; exit 7"], "one\ntwo", cancellationToken: Cancellation);
        Assert.Equal((7, "one\ntwo", "trouble\n"), (result.ExitCode, result.Output, result.Error));
    }

    [Fact]
    public async Task Node_Bare_HasProgramsAndImages()
    {
        var node = await nodes.BareAsync();
        await node.BashAsync("for p in cpctl kubelet kubectl etcdctl ctr openssl curl; do command -v $p || exit 1; done");
        var images = await node.BashAsync("ctr -n k8s.io images ls -q");
        Assert.All(["etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler", "pause", "cpctl"], name =>
            Assert.Contains($"cpctl.local/{name}:", images, StringComparison.Ordinal)
        );
    }

    [Fact]
    public async Task Node_Bare_HasWhatThePackagesInstall()
    {
        var node = await nodes.BareAsync();
        Assert.Equal("cpctl: /usr/bin/cpctl\n", await node.BashAsync("dpkg --search $(command -v cpctl)"));
        await node.BashAsync("ls /etc/kubernetes/manifests/.kubelet-keep /var/lib/kubelet/.kubelet-keep /etc/default/kubelet");
        Assert.Equal("enabled\n", await node.BashAsync("systemctl is-enabled kubelet"));
        await node.BashAsync("loginctl list-sessions");
    }

    /// <summary>
    /// A node cannot reach another network. The target is a load balancer that this test starts on a second test network.
    /// </summary>
    [Fact]
    public async Task Packet_ForAnotherNetwork_IsRejected()
    {
        var node = await nodes.BareAsync();
        using var other = new Cluster(TestClusters.Outside, Log.Progress);
        try
        {
            await other.AddLoadBalancerAsync(nodes.Toolchain, Cancellation);

            // Without the rules the first would time out, and this machine would answer the second.
            foreach (var address in new[] { other.LoadBalancer.Address, other.Settings.SubnetPrefix + ".1" })
            {
                var ping = await node.ExecAsync(["ping", "-c", "1", "-W", "5", address], cancellationToken: Cancellation);
                Assert.Contains("Destination Port Unreachable", ping.Output, StringComparison.Ordinal);
            }
        }
        finally
        {
            await other.RemoveAsync(CancellationToken.None);
        }
    }

    [Fact]
    [Trait("Category", "Full")]
    public async Task Node_Restarted_KeepsAddressAndDisks()
    {
        var node = await nodes.AddAsync("restart1");
        var address = await node.BashAsync("hostname -i");
        await node.BashAsync("for d in /var/lib/etcd /var/lib/kubelet /var/lib/cpctl /etc/kubernetes; do echo kept > $d/mark; done");

        // As a container runtime leaves it for a moment, on a machine with control groups of version 1.
        await node.BashAsync(
            """
            group=/sys/fs/cgroup/freezer/pod
            [ -d ${group%/*} ] || exit 0
            mkdir $group; (sleep 1000 >/dev/null 2>&1 & echo $! > $group/tasks); echo FROZEN > $group/freezer.state
            """
        );
        await node.PowerCycleAsync();
        await node.WaitForContainerdAsync(Cancellation);

        Assert.Equal(address, await node.BashAsync("hostname -i"));
        Assert.Equal(
            4,
            (await node.BashAsync("cat /var/lib/etcd/mark /var/lib/kubelet/mark /var/lib/cpctl/mark /etc/kubernetes/mark"))
                .Split("kept")
                .Length - 1
        );
        await nodes.RemoveAsync(node);
        Assert.False(Directory.Exists(node.Disks.Folder));
    }

    [Fact]
    [Trait("Category", "Full")]
    public async Task Snapshot_Restored_GivesTheDisksBack()
    {
        var node = await nodes.AddAsync("snapshot1");
        await node.BashAsync("echo before > /var/lib/etcd/mark");
        using var snapshot = await ClusterSnapshot.TakeAsync([node], Cancellation);
        await node.BashAsync("echo after > /var/lib/etcd/mark; touch /etc/kubernetes/new");

        await snapshot.RestoreAsync(Cancellation);

        Assert.Equal("before\n", await node.BashAsync("cat /var/lib/etcd/mark; ls /etc/kubernetes/new 2>/dev/null || true"));
        await nodes.RemoveAsync(node);
    }

    [Fact]
    public async Task Containerd_Killed_RunsAgain()
    {
        var node = await nodes.BareAsync();
        await node.Services.SignalAsync(NodeServices.Containerd, "KILL", Cancellation);
        await node.WaitForContainerdAsync(Cancellation);
    }
}
