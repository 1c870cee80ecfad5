using System.Globalization;
using System.Text.Json.Nodes;
using Cpctl.DevCluster.Nodes;
using Cpctl.EndToEnd.Tests.Members;

namespace Cpctl.EndToEnd.Tests.Recovery;

/// <summary>`cpctl restore --in-place` on one node returns a whole running cluster to the objects of a backup.</summary>
[Collection(FreshNodes.Collection)]
[Trait("Category", "Soak")]
public sealed class InPlaceTests(FreshNodes nodes)
{
    private const string Bundle = "/root/yesterday.tar.age";
    private const string Key = "/root/recovery.key";
    private static readonly string[] Restore = ["restore", Bundle, "--identity", Key, "--in-place"];

    [Fact]
    public Task InPlace_OneNode_TwiceAndRefusals_IsWhatItWasThen() => nodes.WithNodesAsync(["back1", "back9"], async added =>
        {
            var (all, node, other) = (added[..1], added[0], added[1]);
            await InstallAsync(all);
            await FillAsync(node);
            var then = await ObjectsAsync(node);
            await node.BackUpWithNewKeyAsync(Key, Bundle);
            await ChangeAsync(node);

            var plain = await node.CpctlAsync("restore", Bundle, "--identity", Key, "--yes");
            plain.FailsWith(3, "--in-place");
            Assert.Equal(2, (await other.CpctlAsync("restore", "/root/none", "--in-place", "--yes")).ExitCode);
            Assert.Equal(2, (await node.CpctlAsync(Restore)).ExitCode);
            var plan = (await node.CpctlAsync([.. Restore, "--dry-run"])).EnsureSuccess().Output;
            Log.Progress.Say(plan);
            Assert.Contains("Nothing was changed", plan, StringComparison.Ordinal);

            var last = 0L;
            for (var turn = 1; turn <= 2; turn++)
            {
                await ReturnAsync(node);
                Assert.Equal(then, await ObjectsAsync(node));
                await ControlPlaneHealth.IsWholeAsync(all);
                var revision = await RevisionAsync(node);
                Assert.True(revision > last + 1_000_000_000, $"revision {revision} after {last}");
                last = revision;
                await ChangeAsync(node);
            }

            Assert.Contains(await MemberFaults.ArchivedAsync(node), name => name.EndsWith("-etcd", StringComparison.Ordinal));
        });

    [Fact]
    public Task InPlace_ThreeNodesWatchedAndThenKilledInEveryPhase_NobodyMissesADeletionAndItFinishes() =>
        nodes.WithNodesAsync(["back1", "back2", "back3"], async all =>
        {
            await InstallAsync(all);
            var node = all[0]; // the node behind the endpoint
            await FillAsync(node);
            var then = await ObjectsAsync(node);
            await node.BackUpWithNewKeyAsync(Key, Bundle);

            await Log.Progress.StepAsync("a restore with workloads and informers", () => NobodyMissesADeletionAsync(all, then));
            await Log.Progress.StepAsync("a restore that is killed in every phase", () => KilledInEveryPhaseAsync(all, then));
        });

    /// <param name="then">The objects at the time of the backup.</param>
    private static async Task NobodyMissesADeletionAsync(Node[] all, string then)
    {
        var node = all[0];
        await ChangeAsync(node);
        List<LiveInformer> informers = [];
        try
        {
            foreach (var through in all)
                informers.Add(await LiveInformer.StartAsync(through, "/api/v1/configmaps"));
            await Eventually.HoldsAsync("informers that know what was created since", TimeSpan.FromMinutes(1), () =>
                Task.FromResult(
                    informers.Find(informer => !informer.Objects().Any(one => one.StartsWith("shop/later ", StringComparison.Ordinal)))
                        is null
                        ? null
                        : "one does not know shop/later"
                )
            );
            var writes = new AcknowledgedWrites(node, "during");
            await writes.StartAsync(all[2]);
            await writes.ReachAsync(50);

            await ReturnAsync(node);
            await writes.StopAsync();
            await ControlPlaneHealth.IsWholeAsync(all);
            foreach (var one in all)
                Assert.Equal(then, await ObjectsAsync(one));
            foreach (var informer in informers)
                await KnowsAllAsync(node, informer);
            foreach (var gone in new[] { "shop/later", "shop/c1-copy" })
                Assert.All(informers, informer => Assert.Contains(gone, informer.Deleted()));
            await WorkloadsAsync(node);

            // Writes acknowledged before the restore blocked the API are undone; later ones stay.
            var lost = (await writes.LostAsync()).Select(Number).ToList();
            var kept = (await writes.AcknowledgedAsync()).Select(Number).Except(lost).ToList();
            Log.Progress.Say($"{lost.Count} writes were undone, {kept.Count} made after the restore stay");
            Assert.True(kept.Count == 0 || lost.Count == 0 || lost.Max() < kept.Min(), "a write was lost after one that stayed");
            foreach (var removed in all.Where(one => one != node))
                Assert.Contains(await MemberFaults.ArchivedAsync(removed), name => name.EndsWith("-etcd", StringComparison.Ordinal));
        }
        finally
        {
            foreach (var informer in informers)
                await informer.DisposeAsync();
        }
    }

    /// <param name="then">The objects at the time of the backup.</param>
    private static async Task KilledInEveryPhaseAsync(Node[] all, string then)
    {
        var node = all[0];
        await ChangeAsync(node);

        // The restore is aborted after the other members were removed: the current objects stay, and the members rejoin.
        var now = await ObjectsAsync(node);
        await node.KillAtAsync("recovery", "read", [.. Restore, "--yes"]);
        Log.Progress.Say((await node.CpctlAsync("restore", "--in-place", "--abort")).EnsureSuccess().Output);
        await ControlPlaneHealth.IsWholeAsync(all);
        Assert.Equal(now, await ObjectsAsync(all[2]));

        foreach (var moment in new[] { "data", "fence", "removed", "swap", "objects", "start", "admission", "rejoin" })
            await node.KillAtAsync("recovery", moment, [.. Restore, "--yes"]);
        Log.Progress.Say((await node.CpctlAsync([.. Restore, "--yes"])).EnsureSuccess().Error);
        await ControlPlaneHealth.IsWholeAsync(all);
        Assert.Equal(then, await ObjectsAsync(all[2]));
    }

    private static async Task ReturnAsync(Node node)
    {
        var started = TimeProvider.System.GetTimestamp();
        var done = (await node.CpctlAsync([.. Restore, "--yes"])).EnsureSuccess();
        Log.Progress.Say(
            string.Create(
                CultureInfo.InvariantCulture,
                $"back after {TimeProvider.System.GetElapsedTime(started).TotalSeconds:0.0} s\n{done.Error}\n{done.Output}"
            )
        );
    }

    private static async Task FillAsync(Node node)
    {
        await node.BashAsync(
            """
            set -e
            export KUBECONFIG=/etc/kubernetes/admin.conf
            kubectl create namespace shop
            kubectl -n shop create secret generic password --from-literal=value=hunter2
            for i in $(seq 1 20); do printf -- '---\napiVersion: v1\nkind: ConfigMap\nmetadata: {name: c%s, namespace: shop}\ndata: {text: "%s"}\n' $i $(head -c 2000 /dev/zero | tr '\0' x); done | kubectl apply -f - > /dev/null
            """
        );
        await NewNamespace.IsCompleteAsync(node, "shop", serviceAccounts: 1);
        await node.ApplyAsync(Workload("old", 2));
        await RunningAsync(node, "old", 2);
    }

    /// <summary>Creates, changes and deletes objects after the backup, including a Deployment with its pods.</summary>
    private static async Task ChangeAsync(Node node)
    {
        await node.KubectlAsync("-n shop create configmap later --from-literal=a=b");
        await node.KubectlAsync("-n shop create configmap c1-copy --from-literal=a=b");
        await node.KubectlAsync("-n shop delete configmap c2 c3");
        await node.KubectlAsync("""-n shop patch configmap c4 --type merge -p '{"data":{"text":"changed"}}'""");
        await node.KubectlAsync("""-n shop patch secret password --type merge -p '{"stringData":{"value":"hunter3"}}'""");
        await node.KubectlAsync("-n shop delete deployment old --wait=true");
        await node.ApplyAsync(Workload("new", 2));
        await RunningAsync(node, "new", 2);
    }

    private static Task WorkloadsAsync(Node node) => Eventually.HoldsAsync("the workloads of then", TimeSpan.FromMinutes(3), async () =>
        {
            var pods = await node.ListAsync("pods", "shop");
            var of = pods.Select(pod => (string)pod["metadata"]!["labels"]!["app"]!).ToList();
            return of.Count == 2 && of.TrueForAll(app => app == "old") && pods.All(IsReady)
                ? null
                : string.Join(", ", pods.Select(pod => $"{pod["metadata"]!["name"]} {pod["status"]?["phase"]}"));
        });

    private static Task RunningAsync(Node node, string app, int count) =>
        Eventually.HoldsAsync($"pods of {app}", TimeSpan.FromMinutes(2), async () =>
            (await node.ListAsync("pods", "shop", $"app={app}")).Count(IsReady) is var ready && ready == count ? null : $"{ready} are ready"
        );

    private static bool IsReady(JsonNode pod) =>
        pod["status"]
            ?["conditions"]?.AsArray()
            .Any(condition => (string?)condition!["type"] == "Ready" && (string?)condition["status"] == "True") == true;

    private static string Workload(string name, int replicas) =>
        $$$"""
            apiVersion: apps/v1
            kind: Deployment
            metadata: {name: {{{name}}}, namespace: shop}
            spec:
              replicas: {{{replicas}}}
              selector: {matchLabels: {app: {{{name}}}}}
              template:
                metadata: {labels: {app: {{{name}}}}}
                spec:
                  terminationGracePeriodSeconds: 1
                  containers: [{name: main, image: "{{{SharedCluster.PauseImage}}}"}]
            """;

    /// <summary>Lists the test's objects without their resource versions, which a restore changes.</summary>
    private static Task<string> ObjectsAsync(Node node) =>
        node.KubectlAsync(
            """get configmaps,secrets,serviceaccounts,deployments -n shop --sort-by=.metadata.uid -o jsonpath='{range .items[*]}{.kind} {.metadata.name} {.metadata.uid} {.data}{"\n"}{end}'"""
        );

    private static async Task<long> RevisionAsync(Node node) =>
        long.Parse(
            (string)JsonNode.Parse(await node.KubectlAsync("get --raw /api/v1/namespaces"))!["metadata"]!["resourceVersion"]!,
            CultureInfo.InvariantCulture
        );

    /// <summary>Waits until the informer's cache has the same objects and resource versions as the API server.</summary>
    private static Task KnowsAllAsync(Node node, LiveInformer informer) =>
        Eventually.HoldsAsync("an informer without stale objects", TimeSpan.FromMinutes(1), async () =>
        {
            var there = (await node.ListAsync("configmaps"))
                .Select(item => $"{item["metadata"]!["namespace"]}/{item["metadata"]!["name"]} {item["metadata"]!["resourceVersion"]}")
                .ToHashSet(StringComparer.Ordinal);
            var known = informer.Objects();
            return there.SetEquals(known)
                ? null
                : $"after {informer.Lists} lists it has {string.Join(", ", known.Except(there, StringComparer.Ordinal).Take(3))} and lacks {string.Join(", ", there.Except(known, StringComparer.Ordinal).Take(3))}";
        });

    private static int Number(string write) => int.Parse(write[(write.LastIndexOf('-') + 1)..], CultureInfo.InvariantCulture);

    private async Task InstallAsync(Node[] all)
    {
        await nodes.Installer.BootstrapAsync(all[0], cancellationToken: Cancellation);
        if (all.Length > 1)
            await nodes.Installer.JoinAsync(all[0], all[1..], cancellationToken: Cancellation);
        await ControlPlaneHealth.IsWholeAsync(all);
    }
}
