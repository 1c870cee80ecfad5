using System.Globalization;
using System.Text.Json.Nodes;
using Cpctl.DevCluster.Nodes;

namespace Cpctl.EndToEnd.Tests.Recovery;

/// <summary>After all nodes are lost, one backup file restores the cluster on a machine with another name and address.</summary>
[Collection(FreshNodes.Collection)]
[Trait("Category", "Nodes")]
[Trait("Matrix", "Representative")]
public sealed class RestoreTests(FreshNodes nodes)
{
    private const string User = "--kubeconfig /root/old.conf --request-timeout=20s";

    [Fact]
    [Trait("Category", "Soak")]
    public async Task Restore_AllNodesGone_TheSameClusterOnAnotherMachineAndOthersJoin() =>
        await LoseAndRestoreAsync(lost: 3, megabytes: 100, joining: 2);

    [Fact]
    [Trait("Category", "Full")]
    public async Task Restore_TheOnlyNodeGone_TheSameClusterOnAnotherMachine() =>
        await LoseAndRestoreAsync(lost: 1, megabytes: 1, joining: 0);

    /// <summary>The restore gets an endpoint of its own, so that only etcd shows that the old cluster runs.</summary>
    private static async Task StopsAlsoAfterARotationAsync(Node old, Node fresh)
    {
        (await old.CpctlAsync("certs", "rotate", "etcd")).EnsureSuccess();
        await fresh.BashAsync("echo \"spec: {controlPlaneEndpoint: '$(hostname -i):6443'}\" > /root/own.yaml");
        string[] restore = ["restore", CarriedFiles.Bundle, "--identity", CarriedFiles.Key, "--patch", "/root/own.yaml"];

        var stopped = await fresh.CpctlAsync([.. restore, "--yes"]);

        Assert.Contains("--ignore old-etcd", stopped.Error, StringComparison.Ordinal);
        Assert.Equal(1, stopped.ExitCode);
        (await fresh.CpctlAsync([.. restore, "--ignore", "old-etcd", "--dry-run"])).EnsureSuccess();
    }

    private async Task LoseAndRestoreAsync(int lost, int megabytes, int joining)
    {
        var old = await Task.WhenAll(Enumerable.Range(1, lost).Select(i => nodes.AddAsync($"lost{i}")));
        var fresh = await nodes.AddAsync("fresh1");
        var others = await Task.WhenAll(Enumerable.Range(2, joining).Select(i => nodes.AddAsync($"fresh{i}")));
        List<Node> all = [.. old, fresh, .. others];
        try
        {
            await nodes.Installer.BootstrapAsync(old[0], cancellationToken: Cancellation);
            if (lost > 1)
                await nodes.Installer.JoinAsync(old[0], old[1..], cancellationToken: Cancellation);
            await FillAsync(old[0], megabytes);
            await OwnObjectsAreAppliedAsync(old[0]);
            var before = await NewNamespace.ObjectsAsync(old[0], "shop");
            var whole = await ClusterObjects.ReadAsync(old[0]);
            await CarriedFiles.CarryBundleAsync(old[0], fresh);
            await old[0].BashAsync("cp /etc/kubernetes/admin.conf /root/old.conf");
            await CarriedFiles.CarryAsync(old[0], fresh, "/root/old.conf");

            var refused = await fresh.CpctlAsync("restore", CarriedFiles.Bundle, "--identity", CarriedFiles.Key, "--yes");
            refused.FailsWith(3, "the cluster in this backup still runs");
            if (lost == 1)
                await StopsAlsoAfterARotationAsync(old[0], fresh);
            foreach (var node in old)
            {
                await nodes.RemoveAsync(node);
                all.Remove(node);
            }

            await fresh.BashAsync("echo 'spec: {kubelet: {maxPods: 77}, certSANs: [restored.example.org]}' > /root/patch.yaml");
            string[] restore = ["restore", CarriedFiles.Bundle, "--identity", CarriedFiles.Key, "--patch", "/root/patch.yaml"];
            var plan = (await fresh.CpctlAsync([.. restore, "--dry-run"])).EnsureSuccess().Output;
            Assert.Contains("lost1", plan, StringComparison.Ordinal);
            Assert.Contains("restored.example.org", plan, StringComparison.Ordinal);
            var started = TimeProvider.System.GetTimestamp();
            Log.Progress.Say((await fresh.CpctlAsync([.. restore, "--yes"])).EnsureSuccess().Error);
            var restored = TimeProvider.System.GetElapsedTime(started);

            Assert.Equal("77", await fresh.KubectlAsync("get controlplane cluster -o jsonpath='{.spec.kubelet.maxPods}'"));
            Assert.Equal("77", await fresh.KubectlAsync($"get node {fresh.Name} -o jsonpath='{{.status.capacity.pods}}'"));
            Assert.Equal(before, await NewNamespace.ObjectsAsync(fresh, "shop"));
            var differences = whole.DifferencesTo(await ClusterObjects.ReadAsync(fresh));
            Assert.True(differences.Count == 0, string.Join(Environment.NewLine, differences));
            Log.Progress.Say($"{whole.Count} objects compared");
            Assert.Equal(
                "hunter2",
                await fresh.BashAsync(
                    $"sed -i 's#server: .*#server: https://127.0.0.1:6443#' /root/old.conf; kubectl {User} -n shop get secret password -o jsonpath='{{.data.value}}' | base64 -d"
                )
            );
            var list = JsonNode.Parse(await fresh.KubectlAsync("get --raw /api/v1/namespaces"))!;
            Assert.True(
                long.Parse(list["metadata"]!["resourceVersion"]!.GetValue<string>(), CultureInfo.InvariantCulture) > 1_000_000_000,
                "the revision did not go up"
            );
            Assert.Equal([fresh.Name], (await fresh.ListAsync("controlplanenodes")).Select(Name));
            Assert.Equal(3, (await fresh.CpctlAsync("restore", CarriedFiles.Bundle, "--identity", CarriedFiles.Key, "--yes")).ExitCode);

            var beforeJoining = TimeProvider.System.GetTimestamp();
            await nodes.Installer.JoinAsync(fresh, others, cancellationToken: Cancellation);
            var joined = TimeProvider.System.GetElapsedTime(beforeJoining);
            await ControlPlaneHealth.IsWholeAsync([fresh, .. others]);
            Log.Progress.Say(
                string.Create(
                    CultureInfo.InvariantCulture,
                    $"{megabytes} MB: restored in {restored.TotalSeconds:0.0} s; {joining} others joined together in {joined.TotalSeconds:0.0} s"
                )
            );
            foreach (var other in others)
                Assert.Equal(before, await NewNamespace.ObjectsAsync(other, "shop"));
        }
        finally
        {
            await nodes.KeepEvidenceAndRemoveAsync(all);
        }
    }

    /// <summary>
    /// Waits until a new cluster's operator has applied its own objects, which can give the CRDs new resource versions. The FlowSchema
    /// comes last, and the API server then writes its condition.
    /// </summary>
    private static Task OwnObjectsAreAppliedAsync(Node node) =>
        Eventually.HoldsAsync("the operator has applied its own objects", TimeSpan.FromMinutes(4), async () =>
        {
            var dangling = await node.KubectlAsync("get flowschema cpctl --ignore-not-found -o jsonpath='{.status.conditions[0].status}'");
            return dangling == "False" ? null : "the FlowSchema cpctl is missing, or lacks its priority level";
        });

    private static async Task FillAsync(Node node, int megabytes)
    {
        await node.BashAsync(
            $$"""
            set -e
            export KUBECONFIG=/etc/kubernetes/admin.conf
            kubectl create namespace shop
            kubectl -n shop create secret generic password --from-literal=value=hunter2
            kubectl -n shop create serviceaccount clerk
            kubectl -n shop create deployment idle --image={{SharedCluster.PauseImage}} --replicas=2
            for i in $(seq 1 {{2
                * megabytes}}); do printf -- '---\napiVersion: v1\nkind: ConfigMap\nmetadata: {name: c%s, namespace: shop}\ndata: {text: "%s"}\n' $i $(head -c 375000 /dev/urandom | base64 -w0); done | kubectl create -f - > /dev/null
            """
        );

        await NewNamespace.IsCompleteAsync(node, "shop", serviceAccounts: 2);
    }

    private static string Name(JsonNode item) => item["metadata"]!["name"]!.GetValue<string>();
}
