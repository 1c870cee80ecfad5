using System.Text.Json.Nodes;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Cluster.KubeProxy;
using Cpctl.Cluster.Manifests;
using Cpctl.StaticPods.Upgrades;
using Cpctl.TestSupport;
using Cpctl.Updates.Previews;

namespace Cpctl.Updates.Tests.Previews;

/// <summary>What <c>cpctl diff</c> reports for a cluster with kube-proxy, the set net, and worker w1 in pool general.</summary>
[Trait("Category", "Unit")]
public sealed class ManifestPreviewerTests
{
    private const string Net = "manifests: [{name: net, configMap: net}]";
    private const string Cni = "{apiVersion: v1, kind: ConfigMap, metadata: {name: cni}}";
    private const string Backup = "backup: {plaintext: true, destination: {directory: /srv/backups}";
    private readonly FakeKubernetes _api = new();
    private readonly FakeObjects _objects = new();

    [Fact]
    public async Task Read_FileThatSaysWhatTheClusterHas_HasNoEffect()
    {
        var preview = await PreviewAsync(Cluster(Net));

        Assert.True(preview.Possible);
        Assert.Empty(Lines(preview));
        Assert.Null(preview.IfReplaced);
    }

    [Fact]
    public async Task Read_FileThatLacksASet_ShowsWhatReplacingWouldDo()
    {
        var preview = await PreviewAsync(Cluster(""));

        Assert.Empty(Lines(preview));
        Assert.Empty(preview.IfReplaced!.Deletions);
        Assert.Contains("delete configmap net", Assert.Single(preview.IfReplaced.Changes), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Read_FileThatLacksWhatWasAppliedLast_RemovesIt()
    {
        var preview = await PreviewAsync(Cluster(""), lastApplied: """{"spec": {"manifests": []}}""");

        Assert.Contains("spec.manifests[0].name net → none", preview.Fields);
        Assert.Null(preview.IfReplaced);
    }

    [Theory]
    [InlineData("archives: {maxCount: 900}", "", "the nodes' archives beyond")]
    [InlineData(Backup + ", retention: {last: 900}}", Backup + "}", "the backups that the new retention does not keep")]
    [InlineData("registries: [{host: a.example.org}]", "", "the mirrors and CA")]
    public async Task Read_FileThatLacksASetting_DeletesOnlyIfReplacedAndSaysSo(string present, string written, string deletion)
    {
        var preview = await PreviewAsync(Cluster(written), present);

        Assert.Empty(preview.Deletions);
        Assert.StartsWith(deletion, Assert.Single(preview.IfReplaced!.Deletions), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", "kubeProxy: {enabled: false}", "deletes DaemonSet kube-system/kube-proxy of set kube-proxy")]
    [InlineData("", "kubeProxy: {mode: ipvs}", "set kube-proxy: replaces the pods of DaemonSet kube-system/kube-proxy")]
    [InlineData("", "dns: {}", "set spec.dns: applies ")]
    [InlineData("", "manifests: [{name: net, configMap: typo}]", "add-ons: set net can't be read")]
    [InlineData("", "kubelet: {maxPods: 50}", "workers: kubelet restarts on w1")]
    [InlineData("", "kubelet: {source: {type: Package}}", "w1 (NodePool general): the new kubelet drains w1")]
    [InlineData("", "metrics: {enabled: false}", "spec.metrics.enabled true → false")]
    [InlineData("", "archives: {maxCount: 3}", "deletes the nodes' archives beyond")]
    [InlineData(Backup + "}", Backup + ", retention: {last: 2}}", "deletes the backups that the new retention does not keep")]
    [InlineData(Backup + "}", "backup: null", "backups: none are made any more")]
    [InlineData("registries: [{host: a.example.org, mirrors: ['https://b.example.org']}]", "registries: []", "deletes the mirrors and CA")]
    public async Task Read_ChangedControlPlane_NamesTheEffect(string present, string written, string effect)
    {
        var preview = await PreviewAsync(Cluster(written), present);

        Assert.NotEmpty(preview.Changes);
        Assert.Contains(Lines(preview), line => line.StartsWith(effect, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("machine: {files: []}", "deletes the pool's file /etc/motd on w1 (NodePool general)")]
    [InlineData(
        "machine: {files: [{path: /etc/motd, content: b, reboot: true}]}",
        "w1 (NodePool general): each node is drained and rebooted"
    )]
    [InlineData("machine: {containerd: {sandboxImage: 'a/b:1'}}", "w1 (NodePool general): cpctl restarts containerd.service")]
    [InlineData("taints: [{key: a, effect: NoExecute}]", "deletes the pods that do not tolerate taint a:NoExecute on w1")]
    [InlineData("kubelet: {maxPods: 50}", "w1 (NodePool general): the kubelet restarts")]
    public async Task Read_ChangedPool_NamesTheEffect(string spec, string effect) =>
        Assert.Contains(Lines(await PreviewAsync(Pool(spec))), line => line.StartsWith(effect, StringComparison.Ordinal));

    [Fact]
    public async Task Read_PoolThatLacksALabel_DeletesItOnlyIfReplaced()
    {
        var preview = await PreviewAsync(Pool("maxUnavailable: 1"));

        Assert.Empty(preview.Deletions);
        Assert.Contains("label disk on w1 (NodePool general)", preview.IfReplaced!.Deletions);
    }

    [Fact]
    public async Task Read_InvalidPool_IsRefused()
    {
        var preview = await PreviewAsync($"{Cluster(Net)}\n---\n{Pool("machine: {files: [{path: /etc/kubernetes/a, content: b}]}")}");

        Assert.False(preview.Possible);
        Assert.StartsWith("NodePool general spec.machine.files[0]", preview.Findings[0].About, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Read_ConfigMapThatRenamesAnObject_DeletesTheOldOne()
    {
        var preview = await PreviewAsync(Map("net", Cni.Replace("cni", "other", StringComparison.Ordinal)));

        Assert.Equal(["ConfigMap cni of set net"], preview.Deletions);
        Assert.Equal(["set net: applies ConfigMap other"], preview.Changes);
    }

    [Fact]
    public async Task Read_ConfigMapOfNoSet_IsBadInput() =>
        Assert.Equal(ExitCode.BadInput, (await Assert.ThrowsAsync<CpctlException>(() => PreviewAsync(Map("other", Cni)))).Code);

    [Theory]
    [InlineData("", "is not a single ControlPlane")]
    [InlineData("a: [", "is not YAML")]
    [InlineData("{apiVersion: v1, kind: Secret, metadata: {name: a}}", "must be ControlPlane")]
    [InlineData("{apiVersion: cpctl.dev/v1beta1, kind: NodePool}", "metadata.name: is missing")]
    [InlineData("{apiVersion: cpctl.dev/v1beta1, kind: NodePool, metadata: {name: a}, spec: {lables: {}}}", "spec.lables")]
    [InlineData("{apiVersion: v1, kind: ConfigMap, metadata: {name: a}, data: {b: 1}}", "has the wrong type")]
    [InlineData("{kind: ConfigMap, metadata: {name: a}}\n---\n{kind: ConfigMap, metadata: {name: a}}", "given twice")]
    public void ReadFile_BadInput_IsAProblem(string text, string problem) =>
        Assert.Contains(problem, string.Join('\n', KubectlManifestFile.Read(text, "a.yaml").Problems), StringComparison.Ordinal);

    private static string[] Lines(SpecPreview preview) =>
        [.. preview.Deletions.Select(what => $"deletes {what}"), .. preview.Changes, .. preview.Fields];

    private static string Cluster(string field) =>
        $"apiVersion: {CpctlApiGroup.Current}\nkind: ControlPlane\nspec:\n  version: v1.21.0\n  {field}";

    private static string Pool(string field) =>
        $"apiVersion: {CpctlApiGroup.Current}\nkind: NodePool\nmetadata: {{name: general}}\nspec:\n  {field}";

    private static string Map(string name, string text) =>
        $"apiVersion: v1\nkind: ConfigMap\nmetadata: {{name: {name}, namespace: cpctl-system}}\ndata:\n  a.yaml: '{text}'";

    private async Task<SpecPreview> PreviewAsync(string text, string present = "", string? lastApplied = null)
    {
        var spec = KubectlApplyPrediction.Replaced(
            TestSpecs.Spec(),
            KubectlManifestFile.Read(Cluster($"{Net}\n  {present}"), "present").Cluster!
        );
        spec.KubeProxy.Enabled = true;
        var annotations = new Dictionary<string, string>(StringComparer.Ordinal);
        if (lastApplied is not null)
            annotations["kubectl.kubernetes.io/last-applied-configuration"] = lastApplied;
        _api.Put(
            ResourceTypes.ControlPlanes,
            new() { Metadata = { Name = ControlPlane.OnlyName, Annotations = annotations }, Spec = spec }
        );
        PutWorker();
        await ApplySetsAsync(spec);
        var writes = (_api.Writes.Count, _objects.Writes.Count);
        var file = KubectlManifestFile.Read(text, "a.yaml");
        Assert.Empty(file.Problems);

        var preview = await new ManifestPreviewer(_api, _objects, file).ReadAsync(TestContext.Current.CancellationToken);

        Assert.Equal(writes, (_api.Writes.Count, _objects.Writes.Count));
        return preview;
    }

    private void PutWorker()
    {
        var pool = MachineSpecs.Pool("{labels: {disk: ssd}, machine: {files: [{path: /etc/motd, content: a}]}}");
        _api.Put(ResourceTypes.NodePools, new() { Metadata = { Name = "general" }, Spec = pool });
        _api.Put(
            ResourceTypes.ControlPlaneNodes,
            new() { Metadata = { Name = "w1" }, Spec = { Role = NodeRoles.Worker, Pool = "general" } }
        );
        _api.Put(
            ResourceTypes.Nodes,
            new()
            {
                Metadata = { Name = "w1" },
                Status = new() { NodeInfo = new() { KubeletVersion = "v1.20.2" } },
            }
        );
    }

    private async Task ApplySetsAsync(ControlPlaneSpec spec)
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        var data = new Dictionary<string, string>(StringComparer.Ordinal) { ["a.yaml"] = Cni };
        _api.Put(ResourceTypes.ConfigMaps, new() { Metadata = { Name = "net", Namespace = "cpctl-system" }, Data = data });
        var map = new JsonObject { ["metadata"] = new JsonObject() };
        await _objects.ApplyAsync("/api/v1/namespaces/cpctl-system/configmaps/net", map, "kubectl", force: false, cancellationToken);
        var kubeProxy = KubeProxyManifests.Render(spec, new KubeProxyRenderInputs("api:6443", "", [spec.Version], []));
        await new ManifestSetApplier(_api, _objects).RunAsync(
            [
                .. BuiltInManifestSets.Loaded(KubeProxyManifests.Name, kubeProxy),
                .. await UserManifestLoader.ReadAsync(_api, spec, cancellationToken),
            ],
            ManifestInventory.Of(null),
            cancellationToken
        );
    }
}
