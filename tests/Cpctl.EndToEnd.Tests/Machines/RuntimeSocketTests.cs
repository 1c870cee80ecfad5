namespace Cpctl.EndToEnd.Tests.Machines;

/// <summary>A machine with two containerds: the control plane runs in the one that was named, and the other one gets nothing.</summary>
[Collection(FreshNodes.Collection)]
[Trait("Category", "Soak")]
public sealed class RuntimeSocketTests(FreshNodes nodes)
{
    private const string Socket = "/run/second/containerd.sock";

    /// <summary>
    /// The second containerd's data directory. It is on the first one's disk, because other disks may have no room for images.
    /// </summary>
    private const string Root = "/var/lib/containerd/second";

    [Fact]
    public Task Bootstrap_SecondContainerd_RunsTheControlPlaneThere() => nodes.WithNodeAsync("socket1", async node =>
        {
            await nodes.WriteConfigurationAsync(node);
            await node.BashAsync(
                $"""
                systemd-run --quiet --unit=second --property=Delegate=yes --property=KillMode=process \
                  containerd --config /etc/containerd/config.toml --root {Root} --state /run/second --address {Socket}
                for i in $(seq 300); do ctr --address {Socket} version >/dev/null 2>&1 && break; sleep 0.1; done
                ctr -n k8s.io images export {Root}/images.tar $(ctr -n k8s.io images ls -q | grep -v -e @ -e ^sha256)
                ctr --address {Socket} -n k8s.io images import {Root}/images.tar
                rm {Root}/images.tar
                """
            );

            await node.BashAsync($"cpctl bootstrap --config /etc/cpctl/cluster.yaml --cri-socket unix://{Socket}");

            await ControlPlaneHealth.IsWholeAsync([node]);
            Assert.Equal("", (await node.BashAsync("ctr -n k8s.io tasks ls -q")).Trim());
            Assert.NotEqual("", (await node.BashAsync($"ctr --address {Socket} -n k8s.io tasks ls -q")).Trim());
        });
}
