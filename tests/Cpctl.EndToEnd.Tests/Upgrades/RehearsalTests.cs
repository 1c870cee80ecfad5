using System.Text.Json.Nodes;
using Cpctl.DevCluster;
using Cpctl.DevCluster.Nodes;
using Cpctl.DevCluster.Processes;
using Cpctl.DevCluster.Releases;
using Cpctl.EndToEnd.Tests.Adoption;
using Cpctl.EndToEnd.Tests.FromWorkstation;
using Cpctl.EndToEnd.Tests.Rollouts;

namespace Cpctl.EndToEnd.Tests.Upgrades;

/// <summary>
/// Rehearsals find real faults of real releases. The controller manager of 1.34.0 replaces the pods of StatefulSets that 1.33 has made,
/// which 1.34.3 has fixed. 1.34 serves DeviceClasses no longer as v1alpha3, and the API server of 1.33 has lost --cloud-provider.
/// </summary>
[Collection(FreshNodes.Collection)]
[Trait("Category", "Nodes")]
[Trait("Category", "Full")]
public sealed class RehearsalTests(FreshNodes fresh)
{
    private const string Faulty = "v1.34.0";
    private const string Fixed = "v1.34.3";
    private const string RemovedApi = "resource.k8s.io/v1alpha3";
    private const string Calls = "/var/log/tests/webhook-calls";

    /// <summary>Prints what a change of the live cluster would alter: workloads, their containers, revisions and components.</summary>
    private const string LiveState = """
        set -e; export KUBECONFIG=/etc/kubernetes/admin.conf
        kubectl -n shop get pods,statefulsets,deployments,replicasets,controllerrevisions -o json |
          jq -r '.items[] | "\(.kind) \(.metadata | [.name, .uid, .generation]) \(.status.containerStatuses[0].containerID)"'
        kubectl get -A deployments,statefulsets,daemonsets -o name
        kubectl -n cpctl-system get secrets --field-selector type=cpctl.dev/revision -o name
        pgrep -l -x 'etcd|kube-apiserver|kube-controller|kube-scheduler'
        """;

    private const string Leftovers = """
        ls -d /var/lib/cpctl/drill-rehearsal /etc/kubernetes/manifests/drill-* /run/cpctl/rehearsal 2> /dev/null
        nft list tables | grep rehearsal; pgrep -af '/rehearsal/key[s]'; true
        """;

    [Fact]
    public async Task Rehearsals_OfAFaultyAndAFixedRelease_HoldOnlyTheFaultyOne()
    {
        var (old, faulty, fixedOne) = (await ReleaseAsync("v1.33"), await ReleaseAsync(Faulty), await ReleaseAsync(Fixed));
        var settings = UpgradeSteps.ShortDrains();
        settings["apiServer"]!["extraArgs"]!["runtime-config"] = $"{RemovedApi}=true";
        await fresh.WithKubernetesAsync(old, () => UpdatedCluster.RunAsync(fresh, ["cp1"], "5m", settings, cluster => Stages.OfAsync(
                    async stages =>
                    {
                        // The cluster takes only patch releases so far, so it leaves the published release alone.
                        await cluster.PublishAsync(faulty);
                        await fresh.ImportAsync([.. await Toolchain.KubernetesImagesAsync(fixedOne, Log.Progress, Cancellation)]);
                        await OpenShopAsync(cluster.First);

                        await stages.RunAsync("the faulty release", () => FaultyReleaseAsync(stages, cluster.First));
                        await stages.RunAsync("the removed API is given up", () => GiveUpRemovedApiAsync(cluster));
                        await stages.RunAsync("an edit is held", () => EditIsHeldAsync(cluster, old.Version));
                        await stages.RunAsync("the fixed release", () => FixedReleaseAsync(cluster.First));
                        await stages.RunAsync("an automatic update stops", () => UpdateStopsAsync(cluster, old.Version));
                        await stages.RunAsync("an automatic update goes through", () => UpdateGoesThroughAsync(cluster, fixedOne));
                    }
                )));
    }

    /// <summary>No component of the control plane has lost a flag in 1.34, so this test takes the step before.</summary>
    [Fact]
    public async Task Rehearsal_OnANodeOfKubeadm_FindsARemovedFlagAndPassesWithoutIt()
    {
        var next = await ReleaseAsync("v1.33");
        await fresh.WithKubernetesAsync(await ReleaseAsync("v1.32"), () => fresh.WithNodesAsync(["kept1"], nodes => Stages.OfAsync(
                    async stages =>
                    {
                        var (node, rehearse) = (nodes[0], $"upgrade rehearse --version {next.Version}");
                        await KubeadmNodes.InstallAsync(fresh.Toolchain, $"{node.Address}:6443", nodes, [], change: configuration =>
                            configuration["apiServer"] = JsonNode.Parse("""{"extraArgs": {"cloud-provider": "external"}}""")
                        );
                        await fresh.ImportAsync([.. await Toolchain.KubernetesImagesAsync(next, Log.Progress, Cancellation)]);

                        await stages.RunAsync("with the flag", async () =>
                            (await fresh.Toolchain.FromWorkstationAsync(node, rehearse)).Says(
                                1,
                                "do not start",
                                "unknown flag: --cloud-provider"
                            )
                        );
                        await node.BashAsync("sed -i /--cloud-provider/d /etc/kubernetes/manifests/kube-apiserver.yaml");
                        await Eventually.HoldsAsync("the API server runs without the flag", UpgradeSteps.Limit, async () =>
                            (await node.BashAsync("pgrep -a kube-apiserver")).Contains("--cloud-provider", StringComparison.Ordinal)
                            || await node.KubectlAsync("get --raw /readyz") != "ok"
                                ? "not yet"
                                : null
                        );
                        await stages.RunAsync("without the flag", async () =>
                            (await fresh.Toolchain.FromWorkstationAsync(node, rehearse)).Says(0)
                        );
                        Assert.Equal("", await node.BashAsync(Leftovers));
                    }
                )));
    }

    private async Task FaultyReleaseAsync(Stages stages, Node node)
    {
        var (before, calls) = (await node.BashAsync(LiveState), await node.BashAsync($"cat {Calls}"));

        var rehearsing = fresh.Toolchain.FromWorkstationAsync(node, $"upgrade rehearse --version {Faulty}");
        await stages.RunAsync("the copy can't reach the live API server", () => IsConfinedAsync(node, rehearsing));
        var result = await rehearsing;

        await stages.CheckAsync("the StatefulSet is found", () => result.Says(1, "its pods would be replaced: db-0", "Not rehearsed:"));
        await stages.CheckAsync("the Deployment is not", () => Assert.DoesNotContain("web-", result.Output, StringComparison.Ordinal));
        await stages.CheckAsync("the removed API is found", () => result.Says(1, $"{RemovedApi} deviceclasses", "objects with it: gpu"));
        await stages.RunAsync("only the live cluster calls the webhook", async () =>
        {
            Assert.NotEmpty(calls);
            Assert.Equal(calls, await node.BashAsync($"cat {Calls}"));
        });
        await stages.RunAsync("nothing is left", async () => Assert.Equal("", await node.BashAsync(Leftovers)));
        await stages.RunAsync("the cluster is unchanged", async () => Assert.Equal(before, await node.BashAsync(LiveState)));
        Assert.Equal(Faulty, (string?)(await node.ControlPlaneAsync())["status"]!["upgrade"]?["rehearsal"]?["version"]);
        Assert.Contains("db-0", $"{(await node.RehearsedAsync(Faulty, "Harmful"))["findings"]}", StringComparison.Ordinal);
    }

    /// <summary>Asks the node's own API server with the network and group of a copy's process, and as an ordinary process.</summary>
    private static async Task IsConfinedAsync(Node node, Task<CommandResult> rehearsing)
    {
        var pid = "";
        await Eventually.HoldsAsync("a copy's API server runs", UpgradeSteps.Limit, async () =>
        {
            Assert.False(rehearsing.IsCompleted, "the rehearsal has ended, and no API server of a copy was seen");
            pid = (await node.BashAsync("pgrep -of '^[^ ]*kube-apiserver .*/rehearsal/keys'")).Trim();
            return null;
        });
        var results = await node.BashAsync(
            $"""
            copy="nsenter --target {pid} --net setpriv --regid $(ps -o rgid= -p {pid}) --clear-groups"
            for who in "$copy" ""; do for server in {node.Address}:6443 127.0.0.1:7443; do
              $who curl -sk -o /dev/null --connect-timeout 5 https://$server/livez; printf '%s ' $?
            done; done
            """
        );

        // curl exits with 7 if the connection is refused, and with 28 if nothing answers.
        Assert.Matches("^((7|28) ){2}0 0 $", results);
    }

    private static async Task GiveUpRemovedApiAsync(UpdatedCluster cluster)
    {
        var before = await cluster.Edit.SettledAsync();
        await cluster.First.KubectlAsync("delete deviceclasses gpu");
        await cluster.Edit.SetAsync("apiServer", "extraArgs", new JsonObject { ["runtime-config"] = null }, Cancellation);
        await cluster.Edit.WaitForRolloutAsync(before, UpgradeSteps.Limit, Cancellation);
    }

    private async Task EditIsHeldAsync(UpdatedCluster cluster, string old)
    {
        var (node, before) = (cluster.First, await cluster.Edit.SettledAsync());
        await cluster.Edit.PatchAsync(
            new JsonObject
            {
                ["version"] = Faulty,
                ["upgrade"] = new JsonObject { ["rehearse"] = true },
            },
            Cancellation
        );
        try
        {
            await Eventually.HoldsAsync("the edit needs an approval", UpgradeSteps.Limit, async () =>
            {
                var rehearsal = (await node.ControlPlaneAsync())["status"]!["upgrade"]?["rehearsal"];
                Assert.False((string?)rehearsal?["phase"] == "Failed", $"{rehearsal}");
                var progressing = await cluster.Edit.ConditionAsync("Progressing");
                return (string?)progressing?["reason"] == "ApprovalNeeded" ? null : $"{progressing}";
            });
            await cluster.Edit.SaysAsync("Progressing", "False", "db-0");
            var status = await fresh.Toolchain.FromWorkstationAsync(node, "status");
            Assert.Contains($"to {Faulty}: Harmful", status.Output, StringComparison.Ordinal);
            (await fresh.Toolchain.FromWorkstationAsync(node, "upgrade approve --dry-run")).Says(0, "would approve", Faulty);
            Assert.Equal(before, Assert.Single(await cluster.Edit.RevisionsAsync(Cancellation)).Target);
        }
        finally
        {
            await cluster.Edit.PatchAsync(new JsonObject { ["version"] = old }, Cancellation);
        }

        await cluster.Edit.WaitForRolloutAsync(before, UpgradeSteps.Limit, Cancellation);
        await cluster.ControlPlane.ServeAsync(old, old);
    }

    private async Task FixedReleaseAsync(Node node)
    {
        (await fresh.Toolchain.FromWorkstationAsync(node, $"upgrade rehearse --version {Fixed}")).Says(0, "found no difference");
        await node.RehearsedAsync(Fixed, "Passed");
    }

    private static async Task UpdateStopsAsync(UpdatedCluster cluster, string old)
    {
        await cluster.SetAsync("automatic", "Minor");

        await cluster.First.RehearsedAsync(Faulty, "Harmful");

        await cluster.Edit.SaysAsync("UpdateBlocked", "True", $"the rehearsal of {Faulty} found harm");
        Assert.Null((await cluster.First.ControlPlaneAsync())["status"]!["updates"]!["target"]);
        await cluster.ControlPlane.ServeAsync(old, old);
    }

    private static async Task UpdateGoesThroughAsync(UpdatedCluster cluster, KubernetesRelease release)
    {
        const string Revision = "-n shop get statefulset db -o jsonpath='{.status.updateRevision}'";
        var before = await cluster.First.KubectlAsync(Revision);

        await cluster.PublishAsync(release);

        await cluster.First.RehearsedAsync(release.Version, "Passed");
        await cluster.InstallsAsync(release.Version);
        Assert.Equal(before, await cluster.First.KubectlAsync(Revision));
        Assert.Equal("", await cluster.First.BashAsync(Leftovers));
    }

    /// <summary>Starts workloads, and a webhook for their pods that records each connection and then hangs up.</summary>
    private static async Task OpenShopAsync(Node node)
    {
        await node.BashAsync(
            $"touch {Calls}; systemd-run socat TCP-LISTEN:9443,bind={node.Address},fork,reuseaddr SYSTEM:'echo called >> {Calls}'"
        );
        var pod = $$"""{terminationGracePeriodSeconds: 1, containers: [{name: app, image: "{{SharedCluster.PauseImage}}"}]}""";
        await node.ApplyAsync(
            $$"""
            apiVersion: admissionregistration.k8s.io/v1
            kind: ValidatingWebhookConfiguration
            metadata: {name: shop}
            webhooks:
            - name: shop.example.org
              clientConfig: {url: "https://{{node.Address}}:9443/"}
              rules: [{apiGroups: ["", apps], apiVersions: [v1], operations: ["*"], resources: [pods, controllerrevisions]}]
              namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: shop} }
              failurePolicy: Ignore
              sideEffects: None
              admissionReviewVersions: [v1]
            ---
            {apiVersion: v1, kind: Namespace, metadata: {name: shop} }
            ---
            {apiVersion: {{RemovedApi}}, kind: DeviceClass, metadata: {name: gpu}, spec: {} }
            ---
            apiVersion: apps/v1
            kind: StatefulSet
            metadata: {name: db, namespace: shop}
            spec: {serviceName: db, selector: {matchLabels: {app: db} }, template: {metadata: {labels: {app: db} }, spec: {{pod}} } }
            ---
            apiVersion: apps/v1
            kind: Deployment
            metadata: {name: web, namespace: shop}
            spec: {selector: {matchLabels: {app: web} }, template: {metadata: {labels: {app: web} }, spec: {{pod}} } }
            """
        );
        foreach (var workload in new[] { "statefulset/db", "deployment/web" })
            await node.KubectlAsync($"-n shop rollout status {workload} --request-timeout=0 --timeout=3m");
        await node.KubectlAsync("-n shop run probe --image=none --dry-run=server");
    }

    private static Task<KubernetesRelease> ReleaseAsync(string version) =>
        KubernetesRelease.OfVersionAsync(version, Log.Progress, Cancellation);
}
