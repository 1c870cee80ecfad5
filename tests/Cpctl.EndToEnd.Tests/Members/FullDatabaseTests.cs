using System.Globalization;
using System.Text.Json.Nodes;
using Cpctl.DevCluster.Nodes;

namespace Cpctl.EndToEnd.Tests.Members;

/// <summary>A runaway writer fills etcd's quota and keeps writing. The manual's commands name it and bring the cluster back.</summary>
[Collection(FreshNodes.Collection)]
[Trait("Category", "Nodes")]
[Trait("Category", "Full")]
public sealed class FullDatabaseTests(FreshNodes nodes)
{
    private const string Scale = "scale deployment -n runaway reporter --replicas 0";
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(8);
    private static readonly string[] Names = ["runaway1", "runaway2", "runaway3"];

    [Theory]
    [InlineData(3, "configmaps", """ "kind":"ConfigMap","data":{"text":"%s"} """)]
    [InlineData(1, "events", """ "kind":"Event","involvedObject":{"namespace":"runaway"},"message":"%s" """)]
    public Task ManyObjects_MakeRoomLetsTheWriterBeStopped_AndTheRoomGoesBack(int members, string resource, string fields) =>
        WithWriterAsync(members, "create", "report-$i", fields, compaction: "20s", async node =>
        {
            await UsageAgreesAsync(node, resource, isSizeSteady: true);
            Assert.Contains("would raise the quota", await node.BashAsync("cpctl etcd make-room --dry-run"), StringComparison.Ordinal);
            await PrintsAsync(node, "cpctl etcd make-room --keep 1s", "etcd accepts writes");
            await KubectlSucceedsAsync(node, Scale);
            await PrintsAsync(node, "cpctl status -o json || true", "has raised it from 64");

            await node.KubectlAsync("delete namespace runaway --wait=false");
            await PrintsAsync(node, "cpctl etcd usage -o json | tr -d ' '", $"\"quotaBytes\":{FullNode.Quota},");
            await Eventually.HoldsAsync("the request for room to be deleted", Limit, async () =>
                (await node.EtcdctlAsync("role list")).Trim() is { Length: > 0 } roles ? roles : null
            );
        });

    [Fact]
    public Task OneHotObject_TheOperatorClearsTheAlarm_SoThatTheWriterCanBeStopped() =>
        WithWriterAsync(members: 1, "replace", "hot", """ "kind":"ConfigMap","data":{"text":"%s"} """, compaction: "5m", async node =>
        {
            await UsageAgreesAsync(node, "configmaps", isSizeSteady: false);
            await KubectlSucceedsAsync(node, Scale);
        });

    /// <param name="isSizeSteady">Whether to wait until the objects themselves fill the quota, so that no defragmentation helps.</param>
    private static Task UsageAgreesAsync(Node node, string resource, bool isSizeSteady) =>
        Eventually.HoldsAsync("`cpctl etcd usage` to name the writer and agree with etcdctl", Limit, async () =>
        {
            var usage = JsonNode.Parse(await node.BashAsync("cpctl etcd usage -o json"))!;
            var keys = await node.EtcdctlAsync("get /registry --prefix --keys-only | grep -c /runaway/");
            var size = (long)JsonNode.Parse(await node.EtcdctlAsync("endpoint status -w json"))![0]!["Status"]!["dbSize"]!;
            var agrees =
                (string?)usage["top"]?["writer"] == "runaway-writer"
                && (string?)usage["top"]?["resource"] == resource
                && (string?)usage["namespaces"]![0]!["name"] == "runaway"
                && (long)usage["namespaces"]![0]!["objects"]! == long.Parse(keys, CultureInfo.InvariantCulture)
                && (!isSizeSteady || (long)usage["bytes"]! > FullNode.Quota / 100 * 85)
                && (!isSizeSteady || Math.Abs((long)usage["sizeBytes"]! - size) < size / 50);
            return agrees ? null : string.Create(CultureInfo.InvariantCulture, $"etcdctl has {keys.Trim()} keys, {size} bytes: {usage}");
        });

    private static Task PrintsAsync(Node node, string command, string text) =>
        Eventually.ContainsAsync($"`{command}` to print {text}", Limit, text, () => node.BashAsync(command));

    private static Task KubectlSucceedsAsync(Node node, string arguments) =>
        Eventually.RetryAsync($"`kubectl {arguments}` to succeed", Limit, () => node.KubectlAsync(arguments));

    /// <summary>The writer is a unit on the node. It ends when a paused Deployment, which stands for its pods, is scaled down.</summary>
    private static Task<string> StartWriterAsync(Node node, string verb, string name, string fields) =>
        node.BashAsync(
            $$"""
            set -e
            export KUBECONFIG=/etc/kubernetes/admin.conf
            kubectl create namespace runaway
            # Kubernetes never records the writers of an object that was created empty.
            kubectl create configmap -n runaway hot --from-literal text=first
            kubectl create deployment -n runaway reporter --image none --replicas 0
            kubectl patch deployment -n runaway reporter --type merge -p '{"spec":{"paused":true} }'
            kubectl delete replicasets -n runaway --all
            kubectl scale deployment -n runaway reporter --replicas 1
            cat > /root/writer.sh <<'END'
            text=$(head -c 900000 /dev/zero | tr '\0' v)
            i=0
            until [ "$(kubectl get deployment -n runaway reporter -o 'jsonpath={.spec.replicas}')" = 0 ]; do
              i=$((i + 1))
              printf '{"apiVersion":"v1","metadata":{"name":"%s"},{{fields}} }' "{{name}}" "$i$text" |
                kubectl {{verb}} -n runaway --validate=false --field-manager runaway-writer -f - 2>> /root/writer.log || sleep 1
            done
            END
            systemd-run --unit runaway-writer --setenv KUBECONFIG=$KUBECONFIG --setenv HOME=/root --setenv PATH=$PATH bash /root/writer.sh
            """
        );

    /// <param name="compaction">The API server's interval of compactions, which decides how long old revisions fill the database.</param>
    private Task WithWriterAsync(int members, string verb, string name, string fields, string compaction, Func<Node, Task> wayOut) =>
        nodes.WithNodesAsync(Names[..members], async all =>
        {
            var (node, cancellation) = (all[0], TestContext.Current.CancellationToken);
            await nodes.Installer.BootstrapAsync(
                node,
                file =>
                {
                    file["spec"]!["etcd"]!["quotaBackendBytes"] = FullNode.Quota;
                    var server = file["spec"]!["apiServer"] ??= new JsonObject();
                    (server["extraArgs"] ??= new JsonObject())["etcd-compaction-interval"] = compaction;
                },
                cancellation
            );
            if (members > 1)
                await nodes.Installer.JoinAsync(node, all[1..], cancellationToken: cancellation);
            await ControlPlaneHealth.IsWholeAsync(all);
            await StartWriterAsync(node, verb, name, fields);
            await PrintsAsync(node, "tail -c 5000 /root/writer.log", "database space exceeded");

            await wayOut(node);

            await PrintsAsync(node, "cpctl etcd alarms", "no alarms");
            await KubectlSucceedsAsync(node, "create configmap -n default after");
            await ControlPlaneHealth.IsWholeAsync(all);
        });
}
