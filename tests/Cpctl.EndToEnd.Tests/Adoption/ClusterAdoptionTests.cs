using System.Text.Json.Nodes;
using Cpctl.DevCluster;
using Cpctl.DevCluster.Images;
using Cpctl.DevCluster.Installation;
using Cpctl.DevCluster.Load;
using Cpctl.DevCluster.Nodes;
using Cpctl.DevCluster.Releases;
using Cpctl.EndToEnd.Tests.Certificates;
using Cpctl.EndToEnd.Tests.Rollouts;
using static Cpctl.EndToEnd.Tests.Adoption.KubeadmNodes;

namespace Cpctl.EndToEnd.Tests.Adoption;

/// <summary>The whole life of a cluster of kubeadm under cpctl, on three control-plane nodes and two workers.</summary>
[Collection(FreshNodes.Collection)]
[Trait("Category", "Soak")]
public sealed class ClusterAdoptionTests(FreshNodes nodes)
{
    /// <summary>Checks that do not keep the later stages from running.</summary>
    private readonly List<Action> _checks = [];

    [Fact]
    public async Task Cluster_UnderLoad_IsAdoptedChangedRotatedEjectedAndUpgradedByKubeadm()
    {
        var next = nodes.Toolchain.Kubernetes;
        await nodes.WithKubernetesAsync(await next.OlderAsync(Log.Progress, Cancellation), () =>
            nodes.WithNodesAsync(["life1", "life2", "life3", "life4", "life5"], async all =>
            {
                var (members, first) = (all[..3], all[0]);
                await nodes.AddLoadBalancerAsync();
                await InstallAsync(nodes.Toolchain, nodes.Endpoint, members, all[3..]);
                var load = await PrepareLoadAsync(first);
                var (ids, shop) = (await MembersAsync(first), await ContainersAsync(first, "app=shop"));

                await AdoptAsync(members, load);
                await ChangeAsync(first);
                await UnderLoadAsync(members, load, "eject", "--yes");

                await IsKubeadmsAsync(members);
                await UpgradeAsync(nodes, next, first, all[1..]);
                await IsKubeadmsAsync(members);
                Assert.Equal(ids, await MembersAsync(first));
                Assert.Equal(shop, await ContainersAsync(first, "app=shop"));
                foreach (var member in members)
                    await member.BashAsync("grep -q -- --quota-backend-bytes=3221225472 /etc/kubernetes/manifests/etcd.yaml");
                Assert.Multiple([.. _checks]);
            })
        );
    }

    private async Task AdoptAsync(Node[] members, LoadOptions load)
    {
        var first = members[0];
        var (before, containers) = (await ObjectsAsync(first), await ContainersAsync(first));

        await UnderLoadAsync(members, load, "adopt", "start", "--yes");

        await IsHealthyAsync(first);
        var running = await ContainersAsync(first);
        _checks.Add(() => Assert.Equal(containers, running));

        // The last of kubeadm's API servers leaves only its own node in default/kubernetes, until the operator's next write.
        await Eventually.IsEmptyAsync("objects that differ from before the adoption", RolloutSteps.WaitLimit, async () =>
            string.Join(", ", before.Except(await ObjectsAsync(first)).Select(Name).Except(["ConfigMap kube-public/cluster-info"]))
        );

        static string Name(string line) => string.Join(' ', line.Split(' ')[..2]);
    }

    /// <summary>kubeadm's add-ons read the CA only when they start, so cpctl gets them before the rotation.</summary>
    private static async Task ChangeAsync(Node first)
    {
        var edit = new ControlPlaneEdit(first);
        var before = await edit.SettledAsync();
        var change =
            $$"""{"etcd": {"quotaBackendBytes": 3221225472}, "kubeProxy": {"enabled": true, "config": {"conntrack": {"maxPerCore": 0} } }, "dns": {}, "images": {"coreDNS": "{{ImageNames.CoreDns}}"} }""";
        await edit.PatchAsync(JsonNode.Parse(change)!.AsObject(), Cancellation);
        await edit.WaitForRolloutAsync(before, RolloutSteps.WaitLimit, Cancellation);
        var old = await first.FingerprintsAsync($"{RotationSteps.PkiFolder}/ca.crt");
        await RunAsync(first, "certs", "rotate", "cluster", "--no-wait");
        await RotationSteps.IsCompleteAsync(first, TimeSpan.FromMinutes(25));
        Assert.NotEqual(old, await first.FingerprintsAsync($"{RotationSteps.PkiFolder}/ca.crt"));
        await IsHealthyAsync(first);
        Assert.Equal(3, (await first.CpctlAsync("adopt", "abort", "--yes")).ExitCode);
    }

    private async Task UnderLoadAsync(Node[] members, LoadOptions options, params string[] command)
    {
        await using var load = await ClusterLoad.StartAsync(members, nodes.Endpoint.Split(':')[0], options, Cancellation);
        await RunAsync(members[0], command);
        var states = await members[0].KubectlAsync("get nodes");
        _checks.Add(() => Assert.DoesNotContain("NotReady", states, StringComparison.Ordinal));
        var report = await load.StopAsync(TimeSpan.Zero, Cancellation);
        _checks.Add(() => EtcdInstants.AreAllThatFailed(report, restarts: members.Length));
    }
}
