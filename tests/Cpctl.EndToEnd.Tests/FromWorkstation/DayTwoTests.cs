using Cpctl.DevCluster.Images;
using Cpctl.DevCluster.Nodes;
using Cpctl.DevCluster.Releases;
using Cpctl.EndToEnd.Tests.Upgrades;

namespace Cpctl.EndToEnd.Tests.FromWorkstation;

/// <summary>Installs the cluster of docs/getting-started.md, and runs docs/day-two.md on it as written.</summary>
[Collection(FreshNodes.Collection)]
[Trait("Category", "Nodes")]
[Trait("Category", "Full")]
public sealed class DayTwoTests(FreshNodes fresh)
{
    private const string Page = "day-two.md";

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(3);

    [Fact]
    public Task Tutorial_FollowedFromTheWorkstation_EachStepHasItsResult() =>
        fresh.WithWorkstationAsync(async workstation =>
        {
            var cp1 = await workstation.AddAsync("cp1", isBare: false, Cancellation);
            var cp2 = await workstation.AddAsync("cp2", isBare: false, Cancellation);
            var cp3 = await workstation.AddAsync("cp3", isBare: false, Cancellation);
            var w1 = await workstation.AddAsync("w1", isBare: false, Cancellation);
            var cp4 = await workstation.AddAsync("cp4", isBare: false, Cancellation);
            var kubernetes = fresh.Toolchain.Kubernetes;
            var release = new PatchRelease(fresh.Toolchain, KubernetesRelease.NextPatch(kubernetes.Version), "9.0.0");
            var standIns = new Dictionary<string, string>(StringComparer.Ordinal)
            {
                ["10.0.0.1"] = cp1.Address,
                ["10.0.0.2"] = cp2.Address,
                ["10.0.0.3"] = cp3.Address,
                ["10.0.0.4"] = w1.Address,
                ["10.0.0.5"] = cp4.Address,
                ["10.0.0.254"] = $"{cp1.Address[..cp1.Address.LastIndexOf('.')]}.254",
                ["v1.34.3"] = kubernetes.Version,
                ["v1.34.4"] = release.Version,
                ["nginx"] = ImageNames.Pause,
            };
            var reader = new GuideReader(workstation, standIns);
            await reader.InstallAsync(fresh.Toolchain.Cpctl!.Path, fresh.Toolchain, UpgradeSteps.SetShortDrains);
            await release.TagAsync([cp1, cp2, cp3, w1, cp4]);

            await reader.FollowAsync("getting-started.md", "Install a cluster on your machines");
            await reader.FollowAsync(Page, "Day two");
            await ChangeASettingAsync(reader, [cp1, cp2, cp3]);
            await UpgradeAsync(reader, cp1, release.Version);
            await UndoADeletionAsync(reader, cp1);
            await LoseAMachineAsync(reader, cp3, [cp1, cp2, cp4]);

            Assert.Equal("cp1 cp2 cp4 w1", await cp1.NodeNamesAsync());
            Assert.Empty(await reader.SkippedAsync(Page));
        });

    private static async Task ChangeASettingAsync(GuideReader reader, Node[] nodes)
    {
        var printed = await reader.FollowAsync(Page, "Change a setting");

        Assert.Contains("can be applied: kube-controller-manager restarts on", printed, StringComparison.Ordinal);
        foreach (var node in nodes)
        {
            var process = await node.BashAsync("pgrep -a kube-controller");
            Assert.Contains("--terminated-pod-gc-threshold=500", process, StringComparison.Ordinal);
        }
    }

    private static async Task UpgradeAsync(GuideReader reader, Node node, string version)
    {
        var printed = await reader.FollowAsync(Page, "Upgrade Kubernetes");

        Assert.Contains($"The rehearsal of {version} on a copy of the cluster", printed, StringComparison.Ordinal);

        // The patch release has no kubelet of its own, and these nodes have not got theirs from cpctl.
        Assert.Contains($"These kubelets are not {version}", printed, StringComparison.Ordinal);
        Assert.Equal(version, (string?)(await node.ControlPlaneAsync())["status"]!["version"]);
        Assert.Contains("/before-upgrade-", await node.KubectlAsync("get etcdbackups -o name"), StringComparison.Ordinal);
        var image = await node.KubectlAsync("-n kube-system get daemonset kube-proxy -o jsonpath='{..image}'");
        Assert.Contains($":{version}", image, StringComparison.Ordinal);
    }

    private static async Task UndoADeletionAsync(GuideReader reader, Node node)
    {
        var printed = await reader.FollowAsync(Page, "Undo a deletion");

        Assert.Contains("namespace \"shop\" deleted", printed, StringComparison.Ordinal);
        Assert.Contains("The newest backup that has it is of", printed, StringComparison.Ordinal);
        Assert.Equal("blue", await node.KubectlAsync("-n shop get configmap settings -o jsonpath='{.data.colour}'"));
        Assert.Equal("1", await node.KubectlAsync("-n shop get deployment web -o jsonpath='{.status.availableReplicas}'"));
    }

    /// <param name="after">The control-plane nodes at the end.</param>
    private async Task LoseAMachineAsync(GuideReader reader, Node lost, Node[] after)
    {
        await Evidence.KeepAsync(lost);
        await lost.KillAsync(Cancellation);
        await fresh.RemoveAsync(lost);
        await Eventually.HoldsAsync($"the status shows that {lost.Name} is lost", Limit, async () =>
        {
            var members = (await after[0].ControlPlaneAsync())["status"]!["etcd"]!["members"]!.AsArray();
            return members.Any(member => (string?)member!["name"] == lost.Name && (bool?)member["healthy"] == true) ? "healthy" : null;
        });

        var printed = await reader.FollowAsync(Page, "Lose a machine");

        Assert.Contains("The cluster passed `cpctl verify`.", printed, StringComparison.Ordinal);
        await ControlPlaneHealth.IsWholeAsync(after);
    }
}
