using Cpctl.DevCluster.Nodes;
using Cpctl.DevCluster.Processes;
using Cpctl.EndToEnd.Tests.Rollouts;
using static Cpctl.EndToEnd.Tests.Adoption.AdoptionSteps;
using static Cpctl.EndToEnd.Tests.Adoption.KubeadmNodes;

namespace Cpctl.EndToEnd.Tests.Adoption;

/// <summary>An adoption meets unsound clusters, is killed and aborted at each of its steps, and loses a node's power in between.</summary>
[Collection(FreshNodes.Collection)]
[Trait("Category", "Soak")]
public sealed class InterruptedAdoptionTests(FreshNodes nodes)
{
    [Fact]
    public Task Adoption_AbortedAtEveryStep_LeavesTheNodeAsItWas() => nodes.WithNodesAsync(["aborted1"], async added =>
        {
            var node = added[0];
            await InstallAsync(nodes.Toolchain, $"{node.Address}:6443", added, []);
            var (files, objects, containers) = (await FilesAsync(added), await ObjectsAsync(node), await ContainersAsync(node));
            foreach (var step in Steps.Prepend("grep -q 'backup: writing' /root/adopt.log").Prepend(BeforeAnyNode))
            {
                await KillAtAsync(node, node, step);
                await RunAsync(node, "adopt", "abort", "--yes");

                Assert.Equal(files, await FilesAsync(added));
                await IsKubeadmsAsync(added);
            }

            Assert.Equal(objects, await ObjectsAsync(node));
            Assert.Equal(containers, await ContainersAsync(node));
        });

    [Fact]
    public Task Adoption_OfAnUnsoundClusterAndWithPowerCuts_IsRefusedAndThenFinished() =>
        nodes.WithNodesAsync(["cut1", "cut2", "cut3", "cut4"], async all =>
        {
            var (members, first) = (all[..3], all[0]);
            await nodes.AddLoadBalancerAsync();
            await InstallAsync(nodes.Toolchain, nodes.Endpoint, members, all[3..]);
            await first.KubectlAsync("label namespaces default kube-public kube-node-lease pod-security.kubernetes.io/enforce=restricted");
            var (files, ids) = (await FilesAsync(all), await MembersAsync(first));
            await RefusesAsync(members);
            Assert.Equal(files, await FilesAsync(all));

            // The node's own task goes on while the command is dead, so each step also finds a command that has just started.
            await KillAtAsync(first, first, Steps[2]);
            foreach (var step in Steps)
            {
                await KillAtAsync(first, members[1], step, cutsPower: true);
                await members[1].StartAsync(Cancellation);
            }

            await RunAsync(members[2], "adopt", "start", "--yes");
            await ControlPlaneHealth.IsWholeAsync(members);
            await IsHealthyAsync(first);

            // A power cut seldom hits a write, so add what it would leave.
            await members[1].BashAsync("touch /etc/systemd/system/kubelet.service.d/.20-cpctl.conf.0a1b2c3d.tmp");
            await RunAsync(members[1], "adopt", "abort", "--yes");
            await IsKubeadmsAsync(members);
            Assert.Equal(files, await FilesAsync(all));
            Assert.Equal(ids, await MembersAsync(first));
        });

    [Fact]
    public async Task Adoption_OvertakenByAnUpgradeOfKubeadm_IsRefusedAndAborted()
    {
        var next = nodes.Toolchain.Kubernetes;
        await nodes.WithKubernetesAsync(await next.OlderAsync(Log.Progress, Cancellation), () =>
            nodes.WithNodesAsync(["overtaken1", "overtaken2", "overtaken3"], async members =>
            {
                await nodes.AddLoadBalancerAsync();
                await InstallAsync(nodes.Toolchain, nodes.Endpoint, members, []);
                var files = await FilesAsync(members);

                // kubeadm stops by itself once an etcd pod lacks its annotation.
                await KillAtAsync(members[0], members[0], Steps[^1]);
                var stopped = await Assert.ThrowsAsync<CommandException>(() => UpgradeAsync(nodes, next, members[1], []));
                Assert.Contains("could not retrieve the list of etcd endpoints", stopped.Message, StringComparison.Ordinal);
                await RunAsync(members[0], "adopt", "abort", "--yes");
                Assert.Equal(files, await FilesAsync(members));

                await KillAtAsync(members[0], members[0], BeforeAnyNode);
                await UpgradeAsync(nodes, next, members[1], []);

                var refused = await members[0].CpctlAsync("adopt", "start", "--yes");

                Log.Progress.Say(refused.Error);
                refused.FailsWith(3, $"overtaken2: the node runs Kubernetes {next.Version[1..]}");
                await RunAsync(members[0], "adopt", "abort", "--yes");
                await UpgradeAsync(nodes, next, first: null, [members[0], members[2]]);
                await IsKubeadmsAsync(members);
            })
        );
    }

    private static async Task RefusesAsync(Node[] members)
    {
        const string Edit = $"sed -i 's/^    - kube-scheduler$/&\\n    - --v=3/' {ManifestFolder}/kube-scheduler.yaml";
        const string Webhook = """
            apiVersion: admissionregistration.k8s.io/v1
            kind: ValidatingWebhookConfiguration
            metadata: {name: down}
            webhooks:
            - {name: down.example.org, admissionReviewVersions: [v1], sideEffects: None, clientConfig: {url: "https://127.0.0.1:1"},
               rules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}]}
            """;
        var (first, other) = (members[0], members[2]);
        await IsRefusedAsync(other, Edit, "extraArgs", $"sed -i '/--v=3/d' {ManifestFolder}/kube-scheduler.yaml");
        await IsRefusedAsync(other, "mv /etc/kubernetes/pki/etcd/ca.key /root", "etcd/ca", "mv /root/ca.key /etc/kubernetes/pki/etcd");
        await IsRefusedAsync(
            other,
            "cp /bin/sleep /root/kubeadm; setsid /root/kubeadm 600 &> /dev/null & echo $! > /root/pid",
            "kubeadm is running",
            "kill $(cat /root/pid)"
        );

        await first.ApplyAsync(Webhook);
        Assert.Contains("down.example.org", (await first.CpctlAsync("adopt", "start", "--yes")).Error, StringComparison.Ordinal);
        await first.KubectlAsync("delete validatingwebhookconfiguration down");

        await other.KillAsync(Cancellation);
        await IsRefusedAsync(first, "true", $"etcd member {other.Name} is not healthy", "true");
        await other.StartAsync(Cancellation);
        await Eventually.ExitsWithZeroAsync("a sound cluster", RolloutSteps.WaitLimit, () => first.CpctlAsync("adopt", "plan"));

        async Task IsRefusedAsync(Node node, string plant, string reason, string undo)
        {
            await node.BashAsync(plant);
            var refused = await first.CpctlAsync("adopt", "start", "--yes");
            Assert.True(refused.ExitCode == 3 && refused.Error.Contains(reason, StringComparison.Ordinal), refused.Error);
            await node.BashAsync(undo);
        }
    }
}
