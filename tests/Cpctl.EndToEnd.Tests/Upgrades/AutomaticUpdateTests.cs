using System.Text.Json.Nodes;
using Cpctl.DevCluster.Load;
using Cpctl.DevCluster.Releases;

namespace Cpctl.EndToEnd.Tests.Upgrades;

/// <summary>
/// As good and bad releases are added to a release index, the cluster installs the good ones and rejects the bad ones automatically.
/// </summary>
[Collection(FreshNodes.Collection)]
public sealed class AutomaticUpdateTests(FreshNodes fresh)
{
    /// <summary>An Ingress in an API version that Kubernetes 1.22 no longer serves.</summary>
    private const string OldIngress = """
        apiVersion: extensions/v1beta1
        kind: Ingress
        metadata: {name: web}
        spec: {backend: {serviceName: web, servicePort: 80}}
        """;

    private static readonly LoadOptions Load = new() { EtcdWritesPerSecond = 20, ApiRequestsPerSecond = 2 };

    private string Installed => fresh.Toolchain.Kubernetes.Version;

    [Fact]
    [Trait("Category", "Nodes")]
    [Trait("Category", "Full")]
    [Trait("Matrix", "Representative")]
    public Task PatchRelease_OnOneNode_ReachesKubernetesCpctlAndKubelet() => UpdatedCluster.RunAsync(fresh, ["cp1"], "5m", async cluster =>
        {
            await cluster.InstallsAsync(await cluster.PublishPatchAsync());

            var controlPlane = await cluster.First.ControlPlaneAsync();
            Assert.Equal(Installed, (string?)controlPlane["spec"]!["version"]);
            Assert.EndsWith("/cpctl:9.0.0", (string?)controlPlane["status"]!["cpctlImage"], StringComparison.Ordinal);
            Assert.Empty(controlPlane["status"]!["updates"]!["target"]!["knownProblems"]!.AsArray());
        });

    [Fact]
    [Trait("Category", "Soak")]
    public Task Releases_OnFiveNodesUnderLoad_ABadOneStopsAtTheFirstAndAGoodOnePausesAndCostsNoRequest() =>
        UpdatedCluster.RunAsync(fresh, ["cp1", "cp2", "cp3", "w1", "w2"], "90s", async cluster =>
        {
            await using var load = await ClusterLoad.StartAsync(cluster.ControlPlane, fresh.Endpoint.Split(':')[0], Load, Cancellation);
            var (from, before) = (load.Clock.Now, await ProcessesAsync(cluster));

            var reason = await cluster.GivesUpAsync(await cluster.PublishPatchAsync(broken: "kube-scheduler"));
            await cluster.RunsAsync(Installed, Installed);
            var touched = Assert.Single(await ProcessesAsync(cluster), node => node.Value != before[node.Key]);
            Assert.Contains($" on {touched.Key}: ", reason, StringComparison.Ordinal);

            // Only the bad release needs the short timeout.
            await cluster.Edit.SetAsync("rollout", "verifyTimeout", "5m", Cancellation);
            await cluster.SetAsync("windows", Window("0 0 29 2 *"));
            var good = await cluster.PublishPatchAsync();
            await cluster.UntilAsync("it waits for a window", updates => (string?)updates["blocked"]?["reason"] == "OutsideWindow");
            await cluster.SetAsync("windows", Window("* * * * *"));
            await PausesAfterAsync(cluster, good, 1, "windows", Window("0 0 29 2 *"), "OutsideWindow");
            await PausesAfterAsync(cluster, good, 2, "hold", true, "UpdatesHeld");
            await cluster.UntilAsync("kubelets follow", updates => updates["target"]?["completedAt"] is not null);
            await KillOperatorsAsync(cluster);
            await cluster.InstallsAsync(good);

            var report = await load.StopAsync(from, Cancellation);
            NothingIsLost.In(report);
            foreach (var way in report.Api)
            {
                Log.Progress.Say(
                    $"{way.Name}: {way.Failures.Count} of {way.Requests} failed, longest gap {way.WriteGap?.Length.TotalSeconds:0.0} s"
                );
            }
            Assert.Empty(report.Api.Where(way => way.Name is "load balancer" or "service").SelectMany(way => way.Failures));
        });

    [Fact]
    [Trait("Category", "Soak")]
    public Task Releases_ThatBreakEachPart_AreLeftAndTheNextOneIsInstalled() =>
        UpdatedCluster.RunAsync(fresh, ["cp1", "w1"], "40s", UpgradeSteps.ShortDrains(), async cluster =>
        {
            foreach (var component in new[] { "kube-apiserver", "etcd", "cpctl" })
            {
                var broken = await cluster.PublishPatchAsync(component);
                Assert.Contains(component, await cluster.GivesUpAsync(broken), StringComparison.Ordinal);
                await cluster.RunsAsync(Installed, Installed);
            }

            // This kubelet is healthy and starts pods: only a verification finds that it serves no logs.
            var silent = await cluster.PublishPatchAsync(misspelt: "containerLogs");
            Assert.Contains("fails its verification: logs/cp1", await cluster.GivesUpAsync(silent), StringComparison.Ordinal);
            await cluster.RunsAsync(Installed, Installed);

            var crashing = await cluster.PublishPatchAsync(misspelt: "hostname-override");
            Assert.Contains($"kubelet {crashing} failed on cp1", await cluster.GivesUpAsync(crashing), StringComparison.Ordinal);
            await cluster.RunsAsync(crashing, Installed);

            await cluster.InstallsAsync(await cluster.PublishPatchAsync());
        });

    [Fact]
    [Trait("Category", "Soak")]
    public async Task Minors_AreInstalledOneByOne_AndARemovedApiInUseStopsThem() =>
        await fresh.WithKubernetesAsync(await ReleaseAsync(KubernetesRelease.OldestVersion), () =>
            UpdatedCluster.RunAsync(fresh, ["cp1", "w1", "w2"], "5m", async cluster =>
            {
                KubernetesRelease[] minors = [await ReleaseAsync("v1.22"), await ReleaseAsync("v1.23")];
                await cluster.First.KubectlAsync($"create deployment web --replicas=2 --image={SharedCluster.PauseImage}");
                await cluster.First.KubectlAsync("create poddisruptionbudget web --selector=app=web --min-available=1");
                await cluster.First.ApplyAsync(OldIngress);
                foreach (var release in minors)
                    await cluster.PublishAsync(release);

                await cluster.SetAsync("automatic", "Minor");

                await cluster.UntilAsync("the Ingress stops it", updates => (string?)updates["blocked"]?["reason"] == "RemovedApiInUse");
                await cluster.Edit.SaysAsync("UpdateBlocked", "True", "1 object was written in it by kubectl-client-side-apply");
                await cluster.First.KubectlAsync("delete ingresses.v1.networking.k8s.io web");
                await cluster.SetAsync("soakDuration", "0");
                await cluster.InstallsAsync(minors[^1].Version);
                Assert.All(await cluster.First.ListAsync("nodes"), node => Assert.Null(node["spec"]?["unschedulable"]));
            })
        );

    /// <summary>Pauses an update and kills the operators while a node changes. That node must finish, and no other may begin.</summary>
    /// <param name="field">The field of spec.updates that pauses the update. It is removed afterwards.</param>
    private static async Task PausesAfterAsync(
        UpdatedCluster cluster,
        string version,
        int nodes,
        string field,
        JsonNode value,
        string reason
    )
    {
        await Eventually.HoldsAsync($"node {nodes} begins", TimeSpan.FromMinutes(10), async () =>
            await BegunAsync(cluster) == nodes ? null : "not yet"
        );
        await cluster.SetAsync(field, value);
        await KillOperatorsAsync(cluster);
        await cluster.UntilAsync(reason, updates =>
            (int?)updates["target"]?["verified"] == nodes && (string?)updates["blocked"]?["reason"] == reason
        );
        await cluster.Edit.SaysAsync("Progressing", "False", $"the update to {version} waits");
        Assert.Equal(nodes, await BegunAsync(cluster));
        await cluster.SetAsync(field, null);
    }

    /// <summary>Counts the control-plane nodes that have the newest target revision; 0 until the update's first verification.</summary>
    private static async Task<int> BegunAsync(UpdatedCluster cluster)
    {
        var updates = (await cluster.First.ControlPlaneAsync())["status"]!["updates"];
        var revisions = await cluster.Edit.RevisionsAsync(Cancellation);
        var newest = revisions.Max(node => node.Target);
        return updates?["target"]?["verified"] is null ? 0 : revisions.Count(node => node.Target == newest);
    }

    private static async Task KillOperatorsAsync(UpdatedCluster cluster) =>
        await Task.WhenAll(cluster.ControlPlane.Select(node => node.BashAsync("pkill -KILL -f 'cpctl operato[r]' || true")));

    private static Task<KubernetesRelease> ReleaseAsync(string version) =>
        KubernetesRelease.OfVersionAsync(version, Log.Progress, Cancellation);

    private static JsonArray Window(string schedule) => new(new JsonObject { ["schedule"] = schedule, ["duration"] = "1h" });

    private static async Task<Dictionary<string, string>> ProcessesAsync(UpdatedCluster cluster)
    {
        var processes = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var node in cluster.ControlPlane)
            processes[node.Name] = await node.BashAsync("pgrep -x 'kube-apiserver|etcd'");
        return processes;
    }
}
