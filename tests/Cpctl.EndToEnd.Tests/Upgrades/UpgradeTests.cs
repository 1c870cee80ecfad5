using System.Globalization;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.DevCluster.Installation;
using Cpctl.DevCluster.Nodes;
using Cpctl.EndToEnd.Tests.Members;
using Cpctl.EndToEnd.Tests.Rollouts;

namespace Cpctl.EndToEnd.Tests.Upgrades;

/// <summary>
/// Kubernetes and etcd go to the next minor version, by a trial and its commit, on three nodes under writes. The second node's new etcd
/// is broken: that node goes back, the upgrade goes on when it is mended. An etcd that can downgrade then goes back, too.
/// </summary>
[Collection(SharedCluster.Collection)]
[OlderRelease]
[Trait("Category", "Nodes")]
[Trait("Matrix", "Representative")]
public sealed class UpgradeTests(SharedCluster cluster)
{
    private const int WritesPerSecond = 20;
    private const int TrialsSinceMinor = 32;

    /// <summary>The timeout for upgrading one node, which exceeds the rollout's verifyTimeout.</summary>
    private static readonly TimeSpan OfOneNode = TimeSpan.FromMinutes(7);
    private static readonly TimeSpan OfAllNodes = TimeSpan.FromMinutes(10);
    private static readonly string[] Components = ["kube-apiserver", "kube-controller-manager", "kube-scheduler"];

    private ControlPlaneEdit Edit => cluster.Edit();

    private string OldEtcd => cluster.Releases.OldEtcdVersion;

    private string NewEtcd => cluster.Releases.NewEtcdVersion;

    private string NewKubernetes => cluster.Releases.NewKubernetes;

    private bool CanDowngrade => NewEtcdMinor >= SupportedReleases.DowngradesSinceEtcdMinor;

    private int NewEtcdMinor => ReleaseVersion.Parse(NewEtcd).Minor;

    [Fact]
    public async Task Upgrade_BrokenOnTheSecondNode_GoesBackThereAndLosesNoWrite()
    {
        await RefusesToSkipAsync();
        var before = (await Edit.RevisionsAsync(Cancellation)).Max(node => node.Current) ?? 0;
        await using var load = await cluster.LoadAsync(WritesPerSecond);
        var from = load.Clock.Now;

        var hasTrial = cluster.Releases.New.Kubernetes.Minor >= TrialsSinceMinor;
        await Edit.PatchAsync(
            new JsonObject
            {
                ["version"] = NewKubernetes,
                ["etcd"] = new JsonObject { ["version"] = NewEtcd },
                ["upgrade"] = hasTrial ? new JsonObject { ["trial"] = new JsonObject() } : null,
            },
            Cancellation
        );
        if (hasTrial)
            before = await CommitTrialAsync();
        var second = await BreakSecondAsync(before);
        var failed = await Edit.WaitAsync(
            "the second node goes back",
            OfOneNode,
            nodes => nodes.Any(node => node.Name == second && node.Failed > before && node.Phase == "Failed"),
            Cancellation
        );
        Assert.Single(failed, node => node.Current > before);
        Assert.Equal(OldEtcd, await VersionAsync(cluster.Nodes.Single(node => node.Name == second)));
        await Edit.SaysAsync("Degraded", "True", second);
        Log.Progress.Say($"{second} went back: {failed.Single(node => node.Name == second).FailureReason}");

        await cluster.ImportAsync(cluster.Releases.NewEtcd);
        var mended = load.Clock.Now;
        Assert.Equal(0, (await cluster.Nodes[0].CpctlAsync("rollout", "retry")).ExitCode);
        await Edit.WaitForRolloutAsync(before, OfAllNodes, Cancellation);
        if (hasTrial)
            await cluster.Nodes[0].TrialIsAsync("Committed");
        var took = load.Clock.Now - from;
        var report = await load.StopAsync(from, Cancellation);

        NothingIsLost.In(report);
        await Eventually.HoldsAsync("every API server works with its own node's etcd", OfOneNode, async () =>
            (await Task.WhenAll(cluster.Nodes.Select(node => node.BashAsync("nft list tables")))).Any(tables =>
                tables.Contains("cpctl-etcd", StringComparison.Ordinal)
            )
                ? "one is led to another node"
                : null
        );
        foreach (var node in cluster.Nodes)
            Assert.Equal(NewEtcd, await VersionAsync(node));
        await EveryComponentIsNewAsync();
        Log.Progress.Say(
            string.Create(
                CultureInfo.InvariantCulture,
                $"Kubernetes {cluster.Releases.Old.Kubernetes.Version} to {NewKubernetes}, etcd {OldEtcd} to {NewEtcd}: {took.TotalSeconds:0} s, {(load.Clock.Now - mended).TotalSeconds:0} s of them after the remedy; {report.Etcd.Requests} writes to etcd ({report.Etcd.Requests / took.TotalSeconds:0}/s), "
                    + $"{report.Etcd.Failures.Count} not acknowledged and tried elsewhere, none of {report.Acknowledged} acknowledged ones lost, hashes equal; longest time without any write {report.Etcd.WriteGap?.Length.TotalMilliseconds:0} ms, of one client {report.WorstEtcdClientGap.TotalMilliseconds:0} ms"
            )
        );
        await (CanDowngrade ? DowngradeAsync() : NoWayBackAsync());
    }

    /// <summary>Waits until the new API servers emulate the old ones beside the old etcd, and asks for the commit.</summary>
    /// <returns>The trial's revision.</returns>
    private async Task<long> CommitTrialAsync()
    {
        await cluster.Nodes[0].TrialIsAsync("Running");
        await cluster.Nodes.ServeAsync(NewKubernetes, cluster.Releases.Old.Kubernetes.Version);
        foreach (var node in cluster.Nodes)
            Assert.Equal(OldEtcd, await VersionAsync(node));
        var revision = await Edit.SettledAsync();
        (await cluster.Nodes[0].CpctlAsync("upgrade", "commit", "--no-wait")).EnsureSuccess();
        return revision;
    }

    private async Task EveryComponentIsNewAsync()
    {
        var first = cluster.Nodes[0];
        Assert.Equal(NewKubernetes, (string?)(await Edit.ReadAsync(Cancellation))["status"]!["version"]);
        var pods = await first.ListAsync("pods", "kube-system");
        foreach (var node in cluster.Nodes)
        {
            var served = JsonNode.Parse(await first.KubectlAsync($"-s https://{node.Address}:6443 get --raw /version"))!;
            Assert.Equal(NewKubernetes, (string?)served["gitVersion"]);
            var images = pods.Where(pod => (string?)pod["spec"]!["nodeName"] == node.Name).Select(ImageOf).ToArray();
            Assert.All(Components, component => Assert.Contains(images, image => IsNew(image, component)));
        }

        // kube-proxy waits for the kubelets' minor version.
        await UpgradeKubeletsAsync();
        await Eventually.HoldsAsync("kube-proxy follows", OfAllNodes, async () =>
        {
            var proxies = (await first.ListAsync("pods", "kube-system", "k8s-app=kube-proxy")).Select(ImageOf).ToArray();
            return proxies.Length == 0 ? "there is none" : proxies.FirstOrDefault(image => !IsNew(image, "kube-proxy"));
        });
    }

    /// <summary>Replaces and restarts the kubelet on every node, as a package upgrade would. This is the last step of an upgrade.</summary>
    private async Task UpgradeKubeletsAsync()
    {
        foreach (var node in cluster.Nodes)
        {
            await node.CopyInAsync(cluster.Releases.New.Kubernetes.Binary("kubelet"), "/usr/bin/kubelet", Cancellation);
            await node.Services.RestartAsync(NodeServices.Kubelet, Cancellation);
        }
        await Eventually.HoldsAsync("every kubelet is new", OfOneNode, async () =>
            (await cluster.Nodes[0].ListAsync("nodes"))
                .Select(node => (string?)node["status"]!["nodeInfo"]!["kubeletVersion"])
                .FirstOrDefault(version => version != NewKubernetes)
        );
        await ControlPlaneHealth.IsWholeAsync(cluster.Nodes);
    }

    private bool IsNew(string image, string component) => image.EndsWith($"/{component}:{NewKubernetes}", StringComparison.Ordinal);

    private static string ImageOf(JsonNode pod) => (string)pod["spec"]!["containers"]![0]!["image"]!;

    /// <summary>
    /// Once the first node has begun its upgrade, replaces the new etcd image on the other nodes with one that contains no etcd.
    /// </summary>
    private async Task<string> BreakSecondAsync(long before)
    {
        var begun = await Edit.WaitAsync(
            "the first node begins",
            OfOneNode,
            nodes => nodes.Any(node => node.Target > before),
            Cancellation
        );
        var canary = begun.First(node => node.Target > before).Name;
        foreach (var node in cluster.Nodes.Where(node => node.Name != canary))
            await node.BashAsync($"ctr -n k8s.io images tag --force {SharedCluster.PauseImage} {cluster.Releases.NewEtcd.Name}");
        var next = await Edit.WaitAsync(
            "a second node begins",
            OfOneNode,
            nodes => nodes.Any(node => node.Name != canary && node.Target > before),
            Cancellation
        );
        return next.First(node => node.Name != canary && node.Target > before).Name;
    }

    /// <summary>
    /// Asserts that both the command and the operator refuse to skip a minor version, for the same reason, and create no revision.
    /// </summary>
    private async Task RefusesToSkipAsync()
    {
        var (node, edit) = (cluster.Nodes[0], Edit);
        var revisions = await edit.NumbersAsync(Cancellation);
        var plan = await node.CpctlAsync("upgrade", "plan", "--etcd-version", NewEtcd);
        Assert.True(plan.ExitCode == 0, plan.Output + plan.Error);
        Assert.Contains(
            $"{OldEtcd} can come back {(CanDowngrade ? "at any time" : "until the last member")}",
            plan.Output,
            StringComparison.Ordinal
        );
        var tooNew = $"3.{NewEtcdMinor + 1}.11";
        var skip = await node.CpctlAsync("upgrade", "plan", "--etcd-version", tooNew);
        Assert.Equal(3, skip.ExitCode);
        var reason = $"can't skip from {OldEtcd} to {tooNew}";
        Assert.Contains(reason, skip.Output, StringComparison.Ordinal);

        await edit.SetAsync("etcd", "version", tooNew, Cancellation);
        await edit.SaysAsync("SpecValid", "False", reason);
        await edit.SetAsync("etcd", "version", OldEtcd, Cancellation);
        await edit.SaysAsync("SpecValid", "True");
        Assert.Equal(revisions, await edit.NumbersAsync(Cancellation));
    }

    /// <summary>
    /// Tests etcd downgrades under load: first one in which a member loses its data and that is cancelled before any node begins, then a
    /// complete one followed by another upgrade.
    /// </summary>
    private async Task DowngradeAsync()
    {
        var first = cluster.Nodes[0];
        Assert.Equal(0, (await first.CpctlAsync("rollout", "pause")).ExitCode);
        await Edit.SetAsync("etcd", "version", OldEtcd, Cancellation);
        await IsWrittenForAsync(OldEtcd);
        await DataDamage.RejoinsAsync(cluster.Nodes, "rm -r member");
        await IsWrittenForAsync(OldEtcd);
        await Edit.SetAsync("etcd", "version", NewEtcd, Cancellation);
        await IsWrittenForAsync(NewEtcd);
        Assert.Equal(0, (await first.CpctlAsync("rollout", "resume")).ExitCode);
        Assert.Equal(0, (await first.CpctlAsync("rollout", "status", "--watch")).ExitCode);

        await using var load = await cluster.LoadAsync(WritesPerSecond);
        var from = load.Clock.Now;
        foreach (var version in new[] { OldEtcd, NewEtcd })
        {
            var (began, before) = (load.Clock.Now, (await Edit.NumbersAsync(Cancellation)).Max());
            await Edit.SetAsync("etcd", "version", version, Cancellation);
            await Edit.WaitForRolloutAsync(before, OfAllNodes, Cancellation);
            Log.Progress.Say(string.Create(CultureInfo.InvariantCulture, $"etcd {version}: {(load.Clock.Now - began).TotalSeconds:0} s"));
            foreach (var node in cluster.Nodes)
                Assert.Equal(version, await VersionAsync(node));
            await Edit.SaysAsync("Degraded", "False");
        }

        var report = await load.StopAsync(from, Cancellation);
        NothingIsLost.In(report);
        Log.Progress.Say(
            string.Create(
                CultureInfo.InvariantCulture,
                $"none of {report.Acknowledged} acknowledged writes lost; longest time without any {report.Etcd.WriteGap?.Length.TotalMilliseconds:0} ms"
            )
        );
    }

    private Task IsWrittenForAsync(string etcd) => Eventually.HoldsAsync($"the data is written for {etcd}", OfOneNode, async () =>
        {
            var metrics = await cluster.Nodes[0].BashAsync("curl -s http://127.0.0.1:2381/metrics");
            var minor = ReleaseVersion.Parse(etcd).Minor;
            return metrics.Contains($"etcd_cluster_version{{cluster_version=\"3.{minor}\"}} 1", StringComparison.Ordinal)
                ? null
                : "it is not";
        });

    private async Task NoWayBackAsync()
    {
        var revisions = await Edit.NumbersAsync(Cancellation);
        Assert.Equal(3, (await cluster.Nodes[0].CpctlAsync("upgrade", "plan", "--etcd-version", OldEtcd)).ExitCode);
        await Edit.SetAsync("etcd", "version", OldEtcd, Cancellation);
        await Edit.SaysAsync("SpecValid", "False", $"can't go back from {NewEtcd} to {OldEtcd}");
        await Edit.SetAsync("etcd", "version", NewEtcd, Cancellation);
        await Edit.SaysAsync("SpecValid", "True");
        Assert.Equal(revisions, await Edit.NumbersAsync(Cancellation));
    }

    private static async Task<string> VersionAsync(Node node) =>
        (string)JsonNode.Parse(await node.EtcdctlAsync("endpoint status -w json"))![0]!["Status"]!["version"]!;
}
