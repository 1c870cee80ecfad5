using Cpctl.DevCluster.Installation;
using Cpctl.DevCluster.Load;
using Cpctl.DevCluster.Nodes;
using Cpctl.EndToEnd.Tests.Rollouts;
using static Cpctl.EndToEnd.Tests.Adoption.AdoptionSteps;
using static Cpctl.EndToEnd.Tests.Adoption.KubeadmNodes;

namespace Cpctl.EndToEnd.Tests.Adoption;

/// <summary>Clusters in the layouts of installers are adopted with all their settings, and an abort restores them.</summary>
[Collection(FreshNodes.Collection)]
[Trait("Category", "Full")]
public sealed class InstallerLayoutTests(FreshNodes nodes)
{
    /// <summary>Debian 12 has etcd 3.4, so the cluster has the older release of Kubernetes too.</summary>
    [Fact]
    public async Task Cluster_OfKubespray_IsAdoptedUnderLoadAndAbortedAtEveryStep()
    {
        var release = await nodes.Toolchain.Kubernetes.OlderAsync(Log.Progress, Cancellation);
        var older = await nodes.Toolchain.WithKubernetesAsync(release, Log.Progress, Cancellation);
        await nodes.WithToolchainAsync(await older.WithOlderEtcdAsync(Log.Progress, Cancellation), () =>
            nodes.WithNodesAsync(["spray1", "spray2", "spray3", "spray4", "spray5"], all =>
                Stages.OfAsync(stages => KubesprayAsync(stages, all))
            )
        );
    }

    [Theory]
    [InlineData("kubekey")]
    [InlineData("sealos")]
    [InlineData("capi")]
    public Task Node_OfAnInstaller_IsAdoptedWithItsSettingsAndRestored(string installer) =>
        nodes.WithNodesAsync([$"{installer}1"], all => Stages.OfAsync(async stages =>
            {
                InstallerLayout layout = installer switch
                {
                    "kubekey" => new KubeKeyLayout(),
                    "sealos" => new SealosLayout(),
                    _ => new ClusterApiLayout(),
                };
                await InstallAsync(nodes.Toolchain, layout, all, []);
                var (before, containers) = (await KeptState.ReadAsync(all), await ContainersAsync(all[0]));
                if (layout is ClusterApiLayout)
                {
                    await stages.RunAsync("refused while owned", () => IsRefusedWhileOwnedAsync(before, all));
                    await all[0].KubectlAsync("annotate nodes --all cluster.x-k8s.io/machine-");
                }

                await stages.RunAsync("adoption", () => AdoptAsync(all));
                await stages.RunAsync("what the adoption keeps", () => before.IsKeptAsync(all));
                await AbortAsync(stages, before, all, all, hasEtcdPod: layout is not KubeKeyLayout);
                Assert.Equal(containers, await ContainersAsync(all[0]));
            }));

    private static async Task IsRefusedWhileOwnedAsync(KeptState before, Node[] all)
    {
        var refused = await all[0].CpctlAsync("adopt", "start", "--yes");

        refused.FailsWith(3, "kubectl -n fleet patch clusters.cluster.x-k8s.io shop");
        await before.IsRestoredAsync(all);
    }

    private static async Task AdoptAsync(Node[] all)
    {
        var output = await RunAsync(all[0], "adopt", "start", "--yes");

        await IsHealthyAsync(all[0]);
        var compared = Assert.Single(output.Split('\n'), line => line.Contains("The comparison is empty for", StringComparison.Ordinal));
        Assert.All(all, node => Assert.Contains(node.Name, compared, StringComparison.Ordinal));
    }

    /// <summary>A failed abort ends the test, because the later stages need the installer's cluster.</summary>
    private static async Task AbortAsync(Stages stages, KeptState before, Node[] members, Node[] all, bool hasEtcdPod)
    {
        await RunAsync(all[0], "adopt", "abort", "--yes");
        await IsKubeadmsAsync(members, hasEtcdPod);
        await stages.RunAsync("what the abort restores", () => before.IsRestoredAsync(all));
    }

    private async Task KubesprayAsync(Stages stages, Node[] all)
    {
        var (members, first) = (all[..3], all[0]);
        await InstallAsync(nodes.Toolchain, new KubesprayLayout(), members, all[3..]);
        var options = await PrepareLoadAsync(first);
        var (before, containers) = (await KeptState.ReadAsync(all), await ContainersAsync(first));
        Assert.Contains("spray5 maxPods 151", before.Kubelets);

        await using (var load = await ClusterLoad.StartAsync(members, loadBalancer: null, options, Cancellation))
        {
            await stages.RunAsync("adoption", () => AdoptAsync(all));
            await stages.RunAsync("the clients' requests", async () =>
                EtcdInstants.AreAllThatFailed(await load.StopAsync(TimeSpan.Zero, Cancellation), restarts: members.Length)
            );
        }

        await stages.RunAsync("what the adoption keeps", () => before.IsKeptAsync(all));
        await AbortAsync(stages, before, members, all, hasEtcdPod: false);
        foreach (var step in Steps)
        {
            await stages.RunAsync($"an adoption until {step}", () => KillAtAsync(first, first, step));
            await AbortAsync(stages, before, members, all, hasEtcdPod: false);
        }

        Assert.Equal(containers, await ContainersAsync(first));
    }
}
