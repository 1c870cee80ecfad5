using Cpctl.DevCluster.Installation;

namespace Cpctl.EndToEnd.Tests.Machines;

/// <summary>Tests cpctl on machines where the kubelet package's unit is enabled, and fails until it is configured.</summary>
[Collection(FreshNodes.Collection)]
[Trait("Category", "Nodes")]
public sealed class KubeletPackageTests(FreshNodes nodes)
{
    private const string Keep = "/etc/kubernetes/manifests/.kubelet-keep";
    private const string Enable =
        $"mkdir -p /etc/kubernetes/manifests; touch {Keep}; systemctl daemon-reload; systemctl enable --now kubelet";

    [Fact]
    public Task Bootstrap_KubeletInACrashLoop_FailsWithItsJournal() => nodes.WithNodeAsync("loop1", async node =>
        {
            await nodes.WriteConfigurationAsync(node);
            await node.WriteFileAsync(
                "/etc/systemd/system/kubelet.service.d/99-typo.conf",
                "[Service]\nRestartSec=0.2\nEnvironmentFile=/etc/default/typo\n",
                TestContext.Current.CancellationToken
            );
            await node.BashAsync("echo CPCTL_KUBELET_ARGS=--no-such-flag > /etc/default/typo");
            await node.BashAsync(Enable);

            var result = await node.CpctlAsync("bootstrap", "--config", ControlPlaneFile.Path);

            result.FailsWith(1, "error: the kubelet exits again and again", "unknown flag: --no-such-flag");
        });

    /// <summary>Other tests install on nodes that also have the drop-in of kubeadm's package.</summary>
    [Fact]
    [Trait("Category", "Full")]
    public Task Bootstrap_PackagedKubeletWithoutKubeadm_TakesItOver_AndResetLeavesThePackagesFile() =>
        nodes.WithNodeAsync("package1", async node =>
        {
            await nodes.WriteConfigurationAsync(node);
            await node.BashAsync("rm -f {/etc,/lib,/usr/lib}/systemd/system/kubelet.service.d/10-kubeadm.conf");
            await node.BashAsync(Enable);

            await node.BashAsync($"cpctl bootstrap --config {ControlPlaneFile.Path}");
            await node.BashAsync("cpctl reset --yes");

            Assert.Equal(Keep, (await node.BashAsync("find /etc/kubernetes/manifests -type f")).Trim());
        });
}
