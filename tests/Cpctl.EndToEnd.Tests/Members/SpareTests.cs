using System.Text.Json.Nodes;
using Cpctl.DevCluster.Failover;
using Cpctl.DevCluster.Load;
using Cpctl.DevCluster.Nodes;
using Cpctl.EndToEnd.Tests.Certificates;
using Cpctl.EndToEnd.Tests.Machines;

namespace Cpctl.EndToEnd.Tests.Members;

/// <summary>Nodes change their roles while they run, and spares replace lost control-plane nodes without anybody's help.</summary>
[Collection(FreshNodes.Collection)]
[Trait("Category", "Nodes")]
public sealed class SpareTests(FreshNodes fresh)
{
    /// <summary>A webhook whose only pod is gone, as if it had run on the lost node.</summary>
    private const string DeadWebhook = """
        apiVersion: admissionregistration.k8s.io/v1
        kind: ValidatingWebhookConfiguration
        metadata: {name: dead}
        webhooks:
        - name: dead.example.org
          admissionReviewVersions: [v1]
          sideEffects: None
          failurePolicy: Fail
          timeoutSeconds: 2
          clientConfig: {service: {namespace: default, name: dead}}
          rules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [nodes, pods]}]
        """;

    private const string Archived = "find /var/lib/etcd/archive /var/lib/cpctl/archive -name db 2>/dev/null; true";

    private static readonly LoadOptions Load = new()
    {
        EtcdWritesPerSecond = 20,
        ApiRequestsPerSecond = 1,
        RequestTimeout = TimeSpan.FromSeconds(5),
    };

    /// <summary>The worker also keeps its pods, and loses the cluster's keys with each demotion.</summary>
    [Fact]
    [Trait("Category", "Full")]
    public Task Worker_ChangesItsRoleDuringRolloutsAndRotations_AllOfThemEnd() => fresh.WithNodesAsync(["cp1", "w1"], async nodes =>
        {
            const string bundle = "/etc/kubernetes/pki/etcd/ca.crt";
            var (first, worker) = (nodes[0], nodes[1]);
            await fresh.Installer.BootstrapAsync(first, WithTaints, Cancellation);
            await fresh.Installer.JoinAsync(first, [worker], worker: true, Cancellation);
            await Roles.HasAsync(first, worker, "worker");
            await Eventually.HoldsAsync("the worker can be promoted", Roles.Limit, async () =>
                await first.CpctlAsync("node", "promote", worker.Name, "--dry-run") is { ExitCode: not 0 } refused ? refused.Error : null
            );
            var proxy = "";
            await Eventually.HoldsAsync("kube-proxy runs on the worker", Roles.Limit, async () =>
                (proxy = await worker.BashAsync("pgrep -x kube-proxy")).Length == 0 ? "no process" : null
            );
            Assert.Equal(3, (await SayAsync(first, "node", "demote", first.Name)).ExitCode);

            // A rotation restarts etcd, which costs two voters their quorum.
            await first.KubectlAsync("patch controlplane cluster --type merge -p 'spec: {rollout: {allowOutage: true}}'");
            await ChangeApiServerAsync("2h");
            await ChangeRoleAsync("promote", "control-plane");
            await RolledOutAsync("2h", nodes);

            await RotateAsync("front-proxy");
            await ChangeRoleAsync("demote", "worker");
            await RotationSteps.IsCompleteAsync(first, Roles.Limit);
            await Roles.IsCleanAsync(first, worker);
            await Members.AreAsync(first, [first], Roles.Limit);
            Assert.Equal(proxy, await worker.BashAsync("pgrep -x kube-proxy"));
            Assert.NotEmpty(await worker.BashAsync(Archived));

            var old = await first.FingerprintsAsync(bundle);
            await RotateAsync("etcd");
            await ChangeRoleAsync("promote", "control-plane");
            await RotationSteps.IsCompleteAsync(first, Roles.Limit);
            await ControlPlaneHealth.IsWholeAsync(nodes);
            Assert.DoesNotContain(Assert.Single(await worker.FingerprintsAsync(bundle)), old);

            await ChangeApiServerAsync("3h");
            await ChangeRoleAsync("demote", "worker");
            await RolledOutAsync("3h", [first]);
            await Roles.IsCleanAsync(first, worker);
            await Eventually.HoldsAsync("a healthy cluster", Roles.Limit, async () =>
                await first.CpctlAsync("status") is { ExitCode: not 0 } status ? status.Output : null
            );

            Task ChangeApiServerAsync(string ttl) =>
                first.KubectlAsync($"patch controlplane cluster --type merge -p 'spec: {{apiServer: {{eventTTL: {ttl}}}}}'");

            async Task RotateAsync(string name) => (await SayAsync(first, "certs", "rotate", name, "--no-wait")).EnsureSuccess();

            // The request is refused while a voter restarts.
            async Task ChangeRoleAsync(string verb, string role)
            {
                await Eventually.HoldsAsync($"{verb} is accepted", Roles.Limit, async () =>
                    await SayAsync(first, "node", verb, worker.Name) is { ExitCode: 3 } refused ? refused.Error : null
                );
                await Roles.HasAsync(first, worker, role);
            }

            async Task RolledOutAsync(string ttl, Node[] members)
            {
                (await SayAsync(first, "rollout", "status", "--watch", "--timeout", "5m")).EnsureSuccess();
                await ControlPlaneHealth.IsWholeAsync(members);
                foreach (var member in members)
                    Assert.Contains($"--event-ttl={ttl}", await member.BashAsync("pgrep -a kube-apiserver"), StringComparison.Ordinal);
            }
        });

    [Fact]
    [Trait("Category", "Full")]
    public Task FirstNode_LostUnderLoadWithAWebhook_IsReplacedAndReturnsAsASpare() =>
        fresh.WithNodesAsync(["cp1", "w1", "w2", "w3"], async nodes =>
        {
            var (lost, asked) = (nodes[0], nodes[1]);
            await GrowAsync(nodes);
            await using (var load = await ClusterLoad.StartAsync(nodes[1..3], loadBalancer: null, Load, Cancellation))
            {
                await asked.ApplyAsync(DeadWebhook);
                var begun = load.Clock.Now;
                await lost.KillAsync(Cancellation);
                await Eventually.HoldsAsync("three voters", Roles.Limit, async () =>
                    await asked.EtcdctlAsync("member list") is var members
                    && members
                        .Split('\n')
                        .Count(line =>
                            line.Contains(", started, w", StringComparison.Ordinal) && line.EndsWith("false", StringComparison.Ordinal)
                        ) == 3
                        ? null
                        : members
                );
                Log.Progress.Say($"three voters {(load.Clock.Now - begun).TotalSeconds:0} s after the loss, of which replaceAfter is 60 s");
                await Members.AreAsync(asked, nodes[1..], Roles.Limit);
                var report = await load.StopAsync(begun, Cancellation);
                Log.Progress.Say(
                    $"longest gap of writes {report.Etcd.WriteGap?.Length.TotalSeconds:0.00} s, {report.Acknowledged} acknowledged"
                );
                NothingIsLost.In(report);
            }

            await asked.KubectlAsync("delete validatingwebhookconfiguration dead");
            await NoticeAsync(asked, "no spare is left");
            await SayAsync(asked, "status");

            await lost.StartAsync(Cancellation);
            await Roles.IsCleanAsync(asked, lost);
            Assert.NotEmpty(await lost.BashAsync(Archived));
            await SparesAsync(asked, 1);
            await Roles.HasAsync(asked, nodes[3], "control-plane");
            Log.Progress.Say(
                await asked.KubectlAsync("get events -A --field-selector involvedObject.kind=ControlPlaneNode | grep ' Node[A-Z]'")
            );

            await SetReplicasAsync(asked, 1);
            await Eventually.HoldsAsync("one control-plane node and three spares", Roles.Limit, async () =>
            {
                // Which node stays depends on etcd's leader.
                foreach (var node in nodes[1..])
                {
                    if (await node.BashAsync("ls /etc/kubernetes") is var files && files.Contains("admin.conf", StringComparison.Ordinal))
                        asked = node;
                }

                return await Roles.StatusAsync(asked) is var status && (int?)status?["spares"] == 3 ? null : $"{status}";
            });
            await Members.AreAsync(asked, [asked], Roles.Limit);
            foreach (var spare in nodes.Where(node => node != asked))
                await Roles.IsCleanAsync(asked, spare);
        });

    [Fact]
    [Trait("Category", "Full")]
    public Task Spare_DiesWhileThePartitionOfTheLostNodeHeals_ThatNodeIsPromotedInstead() =>
        fresh.WithNodesAsync(["cp1", "w1", "w2", "w3"], async nodes =>
        {
            var (first, cutOff, spare) = (nodes[0], nodes[2], nodes[3]);
            await GrowAsync(nodes);
            var cable = NodeFault.Passing.Single(fault => fault.Name == "cable-pulled");
            await cable.BeginAsync(cutOff, []);
            await Eventually.HoldsAsync("the spare has the cluster's keys", Roles.Limit, async () =>
                (await first.GetAsync("secrets", "signers", "cpctl-system"))["data"]![spare.Name] is null ? "no sealed copy" : null
            );
            await spare.KillAsync(Cancellation);
            await cable.EndAsync(cutOff, []);
            await Eventually.HoldsAsync("the node that was cut off is demoted, and promoted again", Roles.Limit, async () =>
                await cutOff.BashAsync("grep -o '[a-z]*mote the node' /var/lib/cpctl/journal/agent.jsonl | xargs") is var changes
                && changes.Trim() == "promote the node demote the node promote the node"
                    ? null
                    : changes
            );
            await Members.AreAsync(first, nodes[..3], Roles.Limit);
            var replaced = (await Roles.StatusAsync(first))!["replaced"]!.AsArray();
            Assert.Equal(["w2 Lost", "w3 PromotionFailed"], replaced.Select(one => $"{one!["name"]} {one["reason"]}"));

            await spare.StartAsync(Cancellation);
            await Roles.IsCleanAsync(first, spare);
        });

    /// <summary>Installs one node, and lets the operator promote the first two of the other nodes.</summary>
    private async Task GrowAsync(Node[] nodes)
    {
        var (first, pool) = (nodes[0], new TestPool(nodes[0], "spares"));
        await fresh.VirtualAddressInstaller.BootstrapAsync(first, WithTaints, Cancellation);
        await fresh.VirtualAddressInstaller.JoinAsync(first, nodes[1..], worker: true, Cancellation);
        await pool.ApplyAsync("{}");
        await SetReplicasAsync(first, 1);
        await NoticeAsync(first, "no spare is left");
        foreach (var node in nodes[1..])
            await pool.AddAsync(node);
        await SparesAsync(first, nodes.Length - 1);
        await SetReplicasAsync(first, 3);
        await Roles.HasAsync(first, nodes[1], "control-plane");
        await Roles.HasAsync(first, nodes[2], "control-plane");
        await Members.AreAsync(first, nodes[..3], Roles.Limit);
        Log.Progress.Say("the control plane has grown to three nodes");
    }

    /// <summary>Gives control-plane nodes their usual taint, which other test clusters go without.</summary>
    private static void WithTaints(JsonObject file) => file["spec"]!["kubelet"]!.AsObject().Remove("registerWithTaints");

    private static Task<string> SetReplicasAsync(Node asked, int replicas) =>
        asked.KubectlAsync(
            "patch controlplane cluster --type merge "
                + $"-p 'spec: {{controlPlane: {{replicas: {replicas}, sparePool: spares, replaceAfter: 1m}}}}'"
        );

    private static Task SparesAsync(Node asked, int count) =>
        Eventually.HoldsAsync($"{count} spares", Roles.Limit, async () =>
            await Roles.StatusAsync(asked) is var status && (int?)status?["spares"] == count ? null : $"{status}"
        );

    private static Task NoticeAsync(Node asked, string text) =>
        Eventually.HoldsAsync($"the notice \"{text}\"", Roles.Limit, async () =>
            $"{(await asked.ControlPlaneAsync())["status"]!["notices"]}" is var notices && notices.Contains(text, StringComparison.Ordinal)
                ? null
                : notices
        );

    private static async Task<DevCluster.Processes.CommandResult> SayAsync(Node node, params string[] arguments)
    {
        Log.Progress.Say($"$ cpctl {string.Join(' ', arguments)}");
        var result = await node.CpctlAsync(arguments);
        Log.Progress.Say($"{result.Error}{result.Output}");
        return result;
    }
}
