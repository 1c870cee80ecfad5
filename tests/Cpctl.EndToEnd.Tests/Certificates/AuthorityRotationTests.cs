using System.Text.Json.Nodes;
using Cpctl.DevCluster.Load;
using Cpctl.DevCluster.Nodes;
using Cpctl.EndToEnd.Tests.FirstInstall;
using Cpctl.EndToEnd.Tests.Rollouts;
using static Cpctl.EndToEnd.Tests.Certificates.RotationSteps;

namespace Cpctl.EndToEnd.Tests.Certificates;

/// <summary>A CA is rotated on three nodes under load, on request or by a schedule; afterwards no node trusts the old one.</summary>
[Collection(SharedCluster.Collection)]
[Trait("Category", "Soak")]
public sealed class AuthorityRotationTests(SharedCluster cluster)
{
    private const string EtcdBundle = $"{PkiFolder}/etcd/ca.crt";
    private const string FrontProxyBundle = $"{PkiFolder}/front-proxy-ca.crt";

    private Node First => cluster.Nodes[0];

    [Fact]
    public async Task RotateEtcd_ToAnIntermediateOfTheOwner_UnderLoad_IsUsedEverywhereAndTheOldOneAndSiblingsAreRefused()
    {
        const string Old = "/tmp/old-etcd";
        await First.BashAsync($"rm -rf {Old} && cp -rL {PkiFolder}/etcd {Old}");
        await OwnPki.MakeRootAsync(First);
        await OwnPki.IntermediateAsync(First, "/root/own/policy", "policy", length: 1);
        await OwnPki.IntermediateAsync(First, "/root/next/etcd/ca", "etcd", issuer: "/root/own/policy");

        await UnderLoadAsync(EtcdBundle, async () =>
        {
            var done = (await First.CpctlAsync("certs", "rotate", "etcd", "-o", "json", "--pki", "/root/next")).EnsureSuccess();
            Log.Progress.Say($"etcd: {done.Error.Trim()}");
            Assert.Equal("Complete", (string?)JsonNode.Parse(done.Output)!["step"]);
        });

        await SignedByOneAsync(
            cluster.Nodes,
            EtcdBundle,
            $"{PkiFolder}/etcd/server.crt",
            $"{PkiFolder}/etcd/peer.crt",
            $"{PkiFolder}/etcd/agent-client.crt",
            $"{PkiFolder}/apiserver-etcd-client.crt"
        );
        var provided = (await First.FingerprintsAsync("/root/next/etcd/ca.crt"))[0];
        Assert.Equal(provided, Assert.Single(await First.FingerprintsAsync(EtcdBundle)));
        foreach (var node in cluster.Nodes)
        {
            Assert.Equal("refused", await EtcdAnswersAsync(First, node, authority: EtcdBundle, credentials: Old));
            Assert.Equal("refused", await EtcdAnswersAsync(First, node, authority: $"{Old}/ca.crt", credentials: $"{PkiFolder}/etcd"));
            Assert.Equal("answered", await EtcdAnswersAsync(First, node, authority: EtcdBundle, credentials: $"{PkiFolder}/etcd"));
            await node.WriteFileAsync(OwnPki.Root, await First.BashAsync($"cat {OwnPki.Root}"), Cancellation);
            await OwnPki.WhoTrustsTheRootAloneIsServedAsync(node, ["2379", "2380"]);
        }

        await OwnPki.OthersOfTheRootAreStrangersToEtcdAsync(First);
    }

    [Fact]
    public async Task RotateEvery_FrontProxyIsDue_UnderLoad_ReplacesTheAuthorityEverywhereAndTellsWhen()
    {
        await UnderLoadAsync(FrontProxyBundle, RotateBySchedulingAsync);

        await SignedByOneAsync(cluster.Nodes, FrontProxyBundle, $"{PkiFolder}/front-proxy-client.crt");
        var map = await First.GetAsync("configmaps", "extension-apiserver-authentication", "kube-system");
        Assert.Equal(await First.FingerprintsAsync(FrontProxyBundle), Fingerprints((string)map["data"]!["requestheader-client-ca-file"]!));
        Assert.Contains("RotationComplete", await First.KubectlAsync("get events -A -o wide"), StringComparison.Ordinal);
    }

    /// <summary>Schedules the front proxy's rotation until it has run once, and asserts that the schedule is in no revision.</summary>
    private async Task RotateBySchedulingAsync()
    {
        var edit = cluster.Edit();
        var (before, asked) = (await edit.SettledAsync(), TimeProvider.System.GetUtcNow());
        long after;
        try
        {
            await edit.SetAsync("certificates", "rotateEvery", new JsonObject { ["frontProxy"] = "1m" }, Cancellation);
            await Eventually.HoldsAsync("a rotation by itself", RotationLimit, async () =>
            {
                var status = (await First.ControlPlaneAsync())["status"];
                return (DateTimeOffset?)status?["rotated"]?["front-proxy"] > asked ? null : $"{status?["rotation"]}";
            });
            after = (await edit.NumbersAsync(Cancellation))[^1];
        }
        finally
        {
            await edit.SetAsync("certificates", "rotateEvery", null, CancellationToken.None);
        }

        await Eventually.HoldsAsync("the operator has seen the spec without a schedule", RolloutSteps.WaitLimit, async () =>
        {
            var controlPlane = await First.ControlPlaneAsync();
            var observed = (long?)controlPlane["status"]!["observedGeneration"];
            return observed == (long?)controlPlane["metadata"]!["generation"] ? null : $"it has seen generation {observed}";
        });
        Assert.Equal(after, (await edit.NumbersAsync(Cancellation))[^1]);

        // Each step creates a revision, except that Reissuing, which restarts nothing, can end before it has one.
        Assert.InRange(after - before, 2, 3);
    }

    /// <summary>Runs a rotation under load, and asserts that no node trusts the old CA afterwards and what clients saw.</summary>
    private async Task UnderLoadAsync(string bundle, Func<Task> rotate)
    {
        await cluster.Edit().SettledAsync();
        var old = await First.FingerprintsAsync(bundle);
        await using var load = await ClusterLoad.StartAsync(cluster.Nodes, cluster.Endpoint.Split(':')[0], ApiOnly, Cancellation);

        await rotate();

        var report = await load.StopAsync(TimeSpan.Zero, Cancellation);
        foreach (var node in cluster.Nodes)
            Assert.Empty((await node.FingerprintsAsync(bundle)).Intersect(old, StringComparer.Ordinal));
        await ControlPlaneHealth.IsWholeAsync(cluster.Nodes);

        // Each node's etcd and API server restart twice.
        EtcdInstants.AreAllThatFailed(report, 2 * cluster.Nodes.Count, cutsPerWay: 2 * cluster.Nodes.Count);
    }

    private static async Task<string> EtcdAnswersAsync(Node from, Node to, string authority, string credentials) =>
        (
            await from.BashAsync(
                $"ETCDCTL_API=3 etcdctl --command-timeout=5s --dial-timeout=5s --endpoints https://{to.Address}:2379 --cacert {authority} "
                    + $"--cert {credentials}/healthcheck-client.crt --key {credentials}/healthcheck-client.key get x >/dev/null 2>&1 && echo answered || echo refused"
            )
        ).Trim();
}
