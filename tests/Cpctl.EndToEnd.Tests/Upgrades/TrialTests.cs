using System.Text.Json.Nodes;
using Cpctl.DevCluster;
using Cpctl.DevCluster.Load;
using Cpctl.DevCluster.Nodes;
using Cpctl.DevCluster.Processes;
using Cpctl.EndToEnd.Tests.Certificates;
using Cpctl.EndToEnd.Tests.Faults;
using Cpctl.EndToEnd.Tests.FromWorkstation;
using Cpctl.EndToEnd.Tests.Members;
using Cpctl.EndToEnd.Tests.Recovery;
using Cpctl.EndToEnd.Tests.Rollouts;
using Cpctl.NodeLocal;

namespace Cpctl.EndToEnd.Tests.Upgrades;

/// <summary>The next minor version runs on trial, and is undone, committed, or taken back by a restore.</summary>
[Collection(FreshNodes.Collection)]
[Trait("Category", "Nodes")]
[Trait("Category", "Full")]
public sealed class TrialTests(FreshNodes fresh)
{
    private const string Bundle = "/root/trial.tar.age";
    private const string Key = "/root/recovery.key";

    private static readonly LoadOptions Load = new()
    {
        EtcdWritesPerSecond = 20,
        EtcdWriters = 2,
        ApiRequestsPerSecond = 1,
        RequestTimeout = TimeSpan.FromSeconds(20),
    };

    [Fact]
    public async Task Trial_UndoneAndCommittedUnderLoadWithKilledOperators_CostsNoRequestAndNoWrite()
    {
        var releases = await UpgradeReleases.PrepareAsync(fresh.Toolchain, Log.Progress, Cancellation);
        await RunAsync(releases.Old, releases.New, ["cp1", "cp2", "cp3", "w1"], async (cluster, stages) =>
        {
            var (old, next) = (releases.Old, releases.New);
            await using var load = await ClusterLoad.StartAsync(cluster.ControlPlane, fresh.Endpoint.Split(':')[0], Load, Cancellation);
            var from = load.Clock.Now;

            // The oracle ends before the commit, because its pod has no controller that a drain could rely on.
            await using (var oracle = await Oracle.StartAsync(cluster.ControlPlane, fresh.Endpoint))
            {
                await StepAsync(cluster, () => AskForAsync(cluster, next), "RollingOut", "Running");
                await stages.RunAsync("only the control plane is new", () => RunsAsync(cluster, next, old));
                await stages.RunAsync("the trial outlives its operator", () => KillOperatorAsync(cluster));
                await stages.RunAsync("the cluster works in the trial", () => IsContentAsync(oracle));

                await StepAsync(cluster, () => EndAsync(cluster, "undo"), "Undoing", "Undone");
                await stages.RunAsync("everything is old", () => RunsAsync(cluster, old, old));
                await stages.RunAsync("the cluster works after the undo", () => IsContentAsync(oracle));
                await AskForAsync(cluster, old);
                await cluster.First.TrialAsync("the undone release has left the spec", trial => (bool?)trial["rejected"] != true);

                await StepAsync(cluster, () => AskForAsync(cluster, next), "RollingOut", "Running");
                await stages.RunAsync("only the control plane is new again", () => RunsAsync(cluster, next, old));
            }

            await cluster.First.KubectlAsync("-n oracle delete pods --all");
            await stages.CheckAsync("no request has failed before the commit", () => NoFault(load.Seen(from, load.Clock.Now)));
            from = load.Clock.Now;
            await stages.RunAsync("commit", () => StepAsync(cluster, () => EndAsync(cluster, "commit"), "Committing", "Committed"));
            await stages.RunAsync("everything follows", () => RunsAsync(cluster, next, next));

            var report = await load.StopAsync(from, Cancellation);
            Log.Progress.Say($"{report.Acknowledged} writes acknowledged, {report.Lost} lost");
            await stages.CheckAsync("no write is lost", () => NothingIsLost.In(report));
            await stages.CheckAsync("no request has failed in the commit", () => NoFault(report));
            await using var last = await Oracle.StartAsync(cluster.ControlPlane, fresh.Endpoint);
            await IsContentAsync(last);
        });
    }

    [Fact]
    public async Task Trial_CommittedOnOneNode_IsTakenBackByARestoreAndEndsByTimeAfterwards()
    {
        var releases = await UpgradeReleases.PrepareAsync(fresh.Toolchain, Log.Progress, Cancellation);
        var (old, next) = (releases.Old with { Etcd = releases.New.Etcd }, releases.New);
        await RunAsync(old, next, ["cp1"], async (cluster, stages) =>
        {
            var node = cluster.First;
            await AskForAsync(cluster, next);
            await node.TrialIsAsync("Running");
            await stages.RunAsync("a backup in a trial", async () =>
            {
                await node.KubectlAsync("create configmap in-trial");

                // The upgrade's own backup may be running now. Hold its lock, so that the command always has to wait.
                await node.BashAsync(
                    $"""
                    exec 9> {new NodePaths("/").BackupLock} && flock 9 || exit
                    cpctl backup create -r $(cpctl backup keygen -o {Key} 9>&-) -o {Bundle} 9>&- 2> /root/said &
                    until grep -qs 'waiting for another backup' /root/said || ! kill -0 $!; do sleep 0.1; done
                    flock -u 9
                    wait $! || (cat /root/said; false)
                    """
                );
                (await OnNodeAsync(node, $"backup inspect {Bundle} -i {Key}")).Says(0, $"emulated by {next.Kubernetes.Version}");
            });
            await stages.RunAsync("commit", async () =>
            {
                await EndAsync(cluster, "commit");
                await SettlesAsync(next, next);
                await node.KubectlAsync("create configmap after-commit");
                (await OnNodeAsync(node, "upgrade undo")).Says(3, "--with-versions");
            });
            await stages.RunAsync("a restore takes the versions back", async () =>
            {
                (await OnNodeAsync(node, $"restore {Bundle} -i {Key} --in-place --with-versions --yes")).Says(0);
                await SettlesAsync(old, old);
                var kept = await node.KubectlAsync("get configmaps in-trial after-commit --ignore-not-found -o name");
                Assert.Equal("configmap/in-trial", kept.Trim());
            });

            await AskForAsync(cluster, next);
            await node.TrialIsAsync("Running");
            await fresh.WithNodesAsync(["w1"], async workers =>
            {
                await stages.RunAsync("a worker joins in a trial", async () =>
                {
                    await cluster.ImportKubeletAsync(old.Kubernetes);
                    await fresh.Installer.JoinAsync(node, workers, worker: true, Cancellation);
                    await SettlesAsync(next, old);
                });

                await cluster.Edit.SetAsync("upgrade", "trial", new JsonObject { ["duration"] = "5s" }, Cancellation);
                Assert.Contains("its time is over", $"{(await node.TrialIsAsync("Committed"))["message"]}", StringComparison.Ordinal);
                await cluster.ControlPlane.ServeAsync(next.Kubernetes.Version, next.Kubernetes.Version);
            });

            // Wait for the whole rollout, because a restarted API server answers before it is ready for the load balancer.
            async Task SettlesAsync(Toolchain servers, Toolchain rest)
            {
                await RunsAsync(cluster, servers, rest);
                (await OnNodeAsync(node, "rollout status --watch")).Says(0);
            }
        });
    }

    [Fact]
    public async Task Trial_ThroughARotationJoinsAndARestore_KeepsEmulatingAndCanBeUndone()
    {
        var releases = await UpgradeReleases.PrepareAsync(fresh.Toolchain, Log.Progress, Cancellation);
        var (old, next) = (releases.Old with { Etcd = releases.New.Etcd }, releases.New);
        await RunAsync(old, next, ["cp1"], async (cluster, stages) =>
        {
            var first = cluster.First;
            await AskForAsync(cluster, next);
            await first.TrialIsAsync("Running");
            await stages.RunAsync("a rotation", async () =>
            {
                (await OnNodeAsync(first, "certs rotate front-proxy --no-wait")).Says(0);
                await RotationSteps.IsCompleteAsync(first, UpgradeSteps.Limit);
                await EmulateAsync([first]);
            });

            await fresh.WithNodesAsync(["cp2", "cp3", "cp4"], async nodes =>
            {
                var (joined, spare, bare) = (nodes[0], nodes[1], nodes[2]);
                await cluster.ImportKubeletAsync(old.Kubernetes);
                await stages.RunAsync("a join, and a worker's promotion", async () =>
                {
                    await fresh.Installer.JoinAsync(first, [joined], cancellationToken: Cancellation);
                    await fresh.Installer.JoinAsync(first, [spare], worker: true, Cancellation);

                    // A new worker is Ready for a moment before it gets the kubelet's image, and can't be promoted while it takes that.
                    await Eventually.HoldsAsync("the worker runs its kubelet settings", Roles.Limit, async () =>
                        (await first.GetAsync("controlplanenodes", spare.Name))["status"]?["poolKubeletId"] is null ? "it has none" : null
                    );
                    await Eventually.HoldsAsync("the worker can be promoted", Roles.Limit, async () =>
                        await first.CpctlAsync("node", "promote", spare.Name, "--dry-run") is { ExitCode: not 0 } no ? no.Error : null
                    );
                    (await OnNodeAsync(first, $"node promote {spare.Name}")).Says(0);
                    await Roles.HasAsync(first, spare, "control-plane", hasTaints: false);
                    await EmulateAsync([first, joined, spare]);
                    (await OnNodeAsync(first, "status")).Says(0, "runs and emulates");
                });

                // A restore would stop a change that the promoted node was still trying out in the backup.
                (await OnNodeAsync(first, "rollout status --watch")).Says(0);
                await first.KubectlAsync("create configmap in-trial");
                await CarriedFiles.CarryBundleAsync(first, bare);
                await Task.WhenAll(new[] { first, joined, spare }.Select(node => node.KillAsync(Cancellation)));
                (await OnNodeAsync(bare, $"restore {CarriedFiles.Bundle} -i {CarriedFiles.Key} --yes")).Says(0);
                await EmulateAsync([bare]);
                (await OnNodeAsync(bare, "upgrade undo")).Says(0);
                await bare.TrialIsAsync("Undone");
                await new[] { bare }.ServeAsync(old.Kubernetes.Version, old.Kubernetes.Version);
                Assert.Equal("configmap/in-trial", (await bare.KubectlAsync("get configmap in-trial -o name")).Trim());
            });
        });

        async Task EmulateAsync(Node[] nodes)
        {
            await nodes[0].TrialIsAsync("Running");
            await nodes.ServeAsync(next.Kubernetes.Version, old.Kubernetes.Version);
        }
    }

    /// <summary>Installs a cluster that asks for trials, on nodes that have the images of both releases.</summary>
    private Task RunAsync(Toolchain old, Toolchain next, string[] names, Func<UpdatedCluster, Stages, Task> test)
    {
        var settings = UpgradeSteps.ShortDrains();
        settings["upgrade"] = new JsonObject { ["trial"] = new JsonObject() };
        return fresh.WithToolchainAsync(old, () => UpdatedCluster.RunAsync(fresh, names, "5m", settings, async cluster =>
            {
                await cluster.ImportKubeletAsync(next.Kubernetes);
                await Stages.OfAsync(stages => test(cluster, stages));
            }));
    }

    private async Task EndAsync(UpdatedCluster cluster, string verb) =>
        (await fresh.Toolchain.FromWorkstationAsync(cluster.First, $"upgrade {verb}")).Says(0);

    private static Task AskForAsync(UpdatedCluster cluster, Toolchain release) =>
        cluster.Edit.PatchAsync(
            new JsonObject
            {
                ["version"] = release.Kubernetes.Version,
                ["etcd"] = new JsonObject { ["version"] = release.Etcd.Version },
            },
            Cancellation
        );

    /// <summary>Begins a step, kills the leading operator while the first node changes, and waits for the step's end.</summary>
    private static async Task StepAsync(UpdatedCluster cluster, Func<Task> begin, string during, string end)
    {
        var before = await cluster.Edit.SettledAsync();
        var command = begin();
        var begun = cluster.First.TrialIsAsync(during);

        // A command that fails ends the test at once.
        await await Task.WhenAny(command, begun);
        await begun;
        await cluster.Edit.WaitAsync("a node begins", UpgradeSteps.Limit, nodes => nodes.Any(node => node.Target > before), Cancellation);
        await KillOperatorAsync(cluster);
        await cluster.First.TrialIsAsync(end);
        await command;
    }

    private static Task KillOperatorAsync(UpdatedCluster cluster) =>
        Eventually.HoldsAsync("the leading operator is killed", UpgradeSteps.Limit, async () =>
        {
            var holder = $"{(await cluster.First.GetAsync("leases", "operator", "cpctl-system"))["spec"]!["holderIdentity"]}";
            if (Array.Find(cluster.ControlPlane, node => holder.StartsWith(node.Name, StringComparison.Ordinal)) is not { } leader)
                return "none leads";
            await leader.BashAsync("kill -9 $(pgrep -f '^/usr/bin/cpctl operator')");
            Log.Progress.Say($"killed the operator of {leader.Name}");
            return null;
        });

    /// <summary>Waits until kubelets, kube-proxy and etcd have one release, and asserts that the API servers behave as that.</summary>
    private static async Task RunsAsync(UpdatedCluster cluster, Toolchain servers, Toolchain rest)
    {
        var (first, version) = (cluster.First, rest.Kubernetes.Version);
        var wanted = $"kubelets {version}, kube-proxy {version}, etcd {rest.Etcd.Version}, API servers {servers.Kubernetes.Version}";
        await Eventually.HoldsAsync(wanted, UpgradeSteps.Limit, async () =>
        {
            var kubelets = (await first.ListAsync("nodes")).Select(node => $"{node["status"]!["nodeInfo"]!["kubeletVersion"]}");
            var found =
                $"kubelets {Distinct(kubelets)}, kube-proxy {await TagsAsync("k8s-app=kube-proxy")}, "
                + $"etcd {await TagsAsync("component=etcd")}, API servers {await TagsAsync("component=kube-apiserver")}";
            return found == wanted ? null : found;
        });
        await cluster.ControlPlane.ServeAsync(servers.Kubernetes.Version, version);

        async Task<string> TagsAsync(string selector) =>
            Distinct(
                (await first.ListAsync("pods", "kube-system", selector)).Select(pod =>
                    $"{pod["spec"]!["containers"]![0]!["image"]}".Split(':')[^1]
                )
            );

        static string Distinct(IEnumerable<string> versions) => string.Join(" and ", versions.Distinct(StringComparer.Ordinal));
    }

    private static Task IsContentAsync(Oracle oracle)
    {
        var pods = oracle.Pods;
        return Eventually.HoldsAsync("the oracle is content", UpgradeSteps.Limit, () =>
            Task.FromResult(oracle.Problem ?? (oracle.Pods > pods ? null : "it has not run another pod yet"))
        );
    }

    private static void NoFault(LoadReport report) => Assert.True(report.Faults().Count == 0, string.Join('\n', report.Faults()));

    private static Task<CommandResult> OnNodeAsync(Node node, string line) =>
        node.ExecAsync(["cpctl", .. line.Split(' ')], onLine: said => Log.Progress.Say($"  {said}"), cancellationToken: Cancellation);
}
