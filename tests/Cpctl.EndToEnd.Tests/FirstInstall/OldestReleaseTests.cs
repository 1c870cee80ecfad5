using Cpctl.DevCluster.Installation;
using Cpctl.DevCluster.Nodes;
using Cpctl.DevCluster.Releases;
using Cpctl.EndToEnd.Tests.Recovery;
using Cpctl.EndToEnd.Tests.Rollouts;

namespace Cpctl.EndToEnd.Tests.FirstInstall;

/// <summary>Installs the oldest Kubernetes release that can be fetched on one node. Other tests run the newest packaged release.</summary>
[Collection(FreshNodes.Collection)]
[Trait("Category", "Nodes")]
[Trait("Category", "Full")]
public sealed class OldestReleaseTests(FreshNodes nodes)
{
    [Fact]
    public async Task Cluster_InstalledChangedAndBackedUp_IsRestoredWithItsSetting()
    {
        var oldest = await KubernetesRelease.OldestAsync(Log.Progress, Cancellation);
        await nodes.WithKubernetesAsync(oldest, () =>
            nodes.WithNodesAsync(["oldest1", "oldest2"], machines => InstallAndRestoreAsync(machines[0], machines[1], oldest.Minor))
        );
    }

    private async Task InstallAndRestoreAsync(Node first, Node second, int minor)
    {
        await nodes.Installer.BootstrapAsync(first, cancellationToken: Cancellation);
        var edit = new ControlPlaneEdit(first);
        var installed = await edit.SettledAsync();
        await edit.SetAsync("apiServer", "eventTTL", "2h", Cancellation);
        await edit.WaitForRolloutAsync(installed, RolloutSteps.WaitLimit, Cancellation);
        await first.KubectlAsync("create secret generic kept --from-literal=value=hunter2");
        await CarriedFiles.CarryBundleAsync(first, second);
        await first.KillAsync(Cancellation);

        await second.BashAsync("echo 'spec: {kubelet: {maxPods: 77}}' > /root/patch.yaml");
        string[] restore = ["restore", CarriedFiles.Bundle, "--identity", CarriedFiles.Key, "--patch", "/root/patch.yaml", "--yes"];
        (await second.CpctlAsync(restore)).EnsureSuccess();

        await ControlPlaneHealth.IsWholeAsync([second]);
        Assert.Contains($"\"gitVersion\": \"v1.{minor}.", await second.KubectlAsync("get --raw /version"), StringComparison.Ordinal);
        Assert.Equal("hunter2", await second.KubectlAsync("get secret kept -o jsonpath='{.data.value}' | base64 -d"));
        Assert.Equal("77", await second.KubectlAsync($"get node {second.Name} -o jsonpath='{{.status.capacity.pods}}'"));
        Assert.Contains("--event-ttl=2h", await second.ApiServerManifestsAsync(), StringComparison.Ordinal);
    }
}
