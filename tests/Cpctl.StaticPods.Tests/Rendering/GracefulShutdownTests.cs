using System.Globalization;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.StaticPods.Rendering;
using Cpctl.TestSupport;

namespace Cpctl.StaticPods.Tests.Rendering;

[Trait("Category", "Unit")]
public sealed class GracefulShutdownTests
{
    private const string Enabled = "shutdownGracePeriod: 30s";

    [Theory]
    [InlineData("maxPods: 50", "5s", " ")]
    [InlineData("shutdownGracePeriod: 0s", "5s", "0s ")]
    [InlineData(Enabled, "5s", "30s 20s")]
    [InlineData(Enabled, "44500ms", "70s 60s")]
    [InlineData("{shutdownGracePeriod: 30s, shutdownGracePeriodCriticalPods: 10s}", "5s", "30s 20s")]
    [InlineData("{shutdownGracePeriod: 10s, shutdownGracePeriodCriticalPods: 6s}", "5s", "24s 20s")]
    [InlineData("{shutdownGracePeriod: 2m, shutdownGracePeriodCriticalPods: 1m}", "5s", "2m 1m")]
    public void Render_ControlPlaneKubelet_GivesCriticalPodsTheTimeOfAHandOver(string kubelet, string delay, string periods)
    {
        var spec = Spec(kubelet);
        spec.ApiServer.ShutdownDelayDuration = delay;

        var rendered = Kubelet(RevisionRenderer.Render(spec, TestSpecs.Facts));

        Assert.Equal(periods, $"{rendered["shutdownGracePeriod"]} {rendered["shutdownGracePeriodCriticalPods"]}");
    }

    [Theory]
    [InlineData("2000001001 2000000000 0", "7 20 7")]
    [InlineData("0 2000000000 2000001000", "7 7 20")]
    [InlineData("2000001002 2000001001", "7 20")]
    public void Render_PeriodsByPriority_RaisesOnlyThatOfTheControlPlane(string priorities, string seconds)
    {
        var groups = priorities.Split(' ').Select(priority => $"{{priority: {priority}, shutdownGracePeriodSeconds: 7}}");

        var rendered = Kubelet(
            RevisionRenderer.Render(Spec($"shutdownGracePeriodByPodPriority: [{string.Join(", ", groups)}]"), TestSpecs.Facts)
        );

        Assert.Equal(
            seconds,
            string.Join(' ', rendered["shutdownGracePeriodByPodPriority"]!.AsArray().Select(group => group!["shutdownGracePeriodSeconds"]))
        );
    }

    [Fact]
    public void Render_EnabledForTheClusterOrOnePool_HoldsEtcdApiServerAndAgentBack()
    {
        var pooled = TestSpecs.Facts with
        {
            PoolKubelets = new Dictionary<string, PoolKubelet>(StringComparer.Ordinal) { ["cp2"] = new("id", Spec(Enabled).Kubelet!) },
        };
        string[] expected = ["cpctl-agent 20", "etcd 20", "kube-apiserver 65"];

        Assert.Equal(expected, Hooked(RevisionRenderer.Render(Spec(Enabled), TestSpecs.Facts)));
        Assert.Equal(expected, Hooked(RevisionRenderer.Render(Spec("{}"), pooled)));
        Assert.Empty(Hooked(RevisionRenderer.Render(Spec("{}"), TestSpecs.Facts)));
    }

    [Fact]
    public void RenderWorker_Enabled_KeepsThePeriodsAndHasNoHook()
    {
        var worker = RevisionRenderer.RenderWorker(Spec(Enabled), TestSpecs.Facts);

        Assert.Null(Kubelet(worker)["shutdownGracePeriodCriticalPods"]);
        Assert.Empty(Hooked(worker));
    }

    /// <summary>The kubelet turns a request into shares, and the runtime turns shares into the weight of cgroup v2.</summary>
    [Fact]
    public void Render_EveryPod_HasMoreThanTheLowestCpuWeight()
    {
        var files = RevisionRenderer
            .Render(Spec("{}"), TestSpecs.Facts)
            .Files.Concat(RevisionRenderer.RenderWorker(Spec("{}"), TestSpecs.Facts).Files);

        Assert.All(files.Where(file => file.IsManifest), file =>
        {
            var request = (string)Pod(file)["containers"]![0]!["resources"]!["requests"]!["cpu"]!;
            var shares = int.Parse(request.TrimEnd('m'), CultureInfo.InvariantCulture) * 1024 / 1000;
            Assert.True(1 + ((shares - 2) * 9999 / 262142) > 1, $"{file.Component} requests {request}");
        });
    }

    private static ControlPlaneSpec Spec(string kubelet) =>
        TestSpecs.Spec("v1.34.3") with
        {
            Kubelet = new KubeletSpec { Configuration = Yaml.Read(kubelet)!.AsObject() },
        };

    private static JsonNode Kubelet(RevisionContent content) =>
        Yaml.Read(content.Files.Single(file => file.Path == "/var/lib/kubelet/config.yaml").Text)!;

    private static JsonNode Pod(RevisionFile file) =>
        Yaml.Read(file.Text.Replace(NodePlaceholders.SlotPort, "6444", StringComparison.Ordinal))!["spec"]!;

    private static IEnumerable<string> Hooked(RevisionContent content) =>
        content
            .Files.Where(file => file.IsManifest)
            .Where(file => (string?)Pod(file)["containers"]![0]!["lifecycle"]?["preStop"]!["httpGet"]!["path"] == GracefulShutdown.HookPath)
            .Select(file => $"{file.Component} {Pod(file)["terminationGracePeriodSeconds"]}")
            .Order(StringComparer.Ordinal);
}
