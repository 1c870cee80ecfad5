using Cpctl.Api.Contract.Resources;
using Cpctl.Cluster.KubeProxy;
using Cpctl.Cluster.Manifests;
using Cpctl.KubeClient;
using Cpctl.Pki.Rotation;
using Cpctl.Pki.Signers;
using Cpctl.TestSupport;

namespace Cpctl.Cluster.Tests.KubeProxy;

[Trait("Category", "Unit")]
public class KubeProxyInputsReaderTests
{
    private readonly FakeCluster _cluster = new(Spec("v1.20.2"));
    private SignerSet? _signers;

    [Fact]
    public async Task Read_Upgrade_FollowsWhatNodesHaveCommitted()
    {
        await _cluster.WellAsync();
        Assert.Equal("registry.k8s.io/kube-proxy:v1.20.2", await ImageAsync());

        _cluster.SetSpec(Spec("v1.20.3"));
        await _cluster.ReconcileRevisionsAsync();
        _cluster.PutNode("cp2", target: 2, runs: 2);
        Assert.Equal("registry.k8s.io/kube-proxy:v1.20.2", await ImageAsync());

        _cluster.PutNode("cp1", target: 2, runs: 2);
        Assert.Equal("registry.k8s.io/kube-proxy:v1.20.3", await ImageAsync());
    }

    [Fact]
    public async Task Read_SpecWithProblems_SaysNothing()
    {
        await _cluster.ReconcileRevisionsAsync();
        _cluster.SetSpec(
            Spec("v1.20.2") with
            {
                KubeProxy = new KubeProxySpec { Enabled = true, Mode = KubeProxyMode.Nftables },
            }
        );

        Assert.Null(await ImageAsync());
    }

    // Without the field, a cluster keeps what it has: cpctl's own DaemonSet returns, and one that was never there does not appear.
    [Theory]
    [InlineData(true, "registry.k8s.io/kube-proxy:v1.20.2")]
    [InlineData(false, null)]
    public async Task Read_DaemonSetDeletedAndFieldAbsent_BringsBackWhatWasOwn(bool wasOwn, string? image)
    {
        _cluster.SetSpec(TestSpecs.Spec("v1.20.2"));
        await _cluster.ReconcileRevisionsAsync();
        _cluster.PutNode("cp1", target: 1, runs: 1);
        var inventory = new ManifestInventory(
            wasOwn ? [("kube-proxy", new ManifestObjectReference("apps/v1", "DaemonSet", "kube-system", "kube-proxy"))] : []
        );
        await _cluster.Kubernetes.ApplyAsync(inventory.ToManifest(), "test", TestContext.Current.CancellationToken);

        Assert.Equal(image, await ImageAsync());
    }

    [Theory]
    [InlineData("local-endpoint", "https://127.0.0.1:7443")]
    [InlineData("node-kubelets", "https://10.0.0.1:6443")]
    public async Task Read_NotEveryNodeHasALocalEndpoint_NamesTheClusters(string capability, string server)
    {
        await _cluster.ReconcileRevisionsAsync();
        _cluster.PutNode("cp1", target: 1, runs: 1);
        _cluster.PutNode("cp2", target: 1, runs: 1, capabilities: [capability]);

        var set = await ReadAsync();

        Assert.Contains(set!.Objects, manifest => manifest.ToJsonString().Contains(server, StringComparison.Ordinal));
    }

    /// <summary>Changing over restarts kube-proxy on every node.</summary>
    [Theory]
    [InlineData(0, "https://127.0.0.1:7443")]
    [InlineData(4, "https://10.0.0.1:6443")]
    public async Task Read_ANodeLosesItsLocalEndpoint_ChangesOnlyWhenThatLasts(int minutes, string server)
    {
        await _cluster.WellAsync();
        await _cluster.Kubernetes.ApplyAsync((await ReadAsync())!.Objects[^1], "test", TestContext.Current.CancellationToken);
        _cluster.PutNode("cp2", target: 1, runs: 1, capabilities: ["node-kubelets"]);

        var set = await ReadAsync(lostFor: TimeSpan.FromMinutes(minutes));

        Assert.Contains(set!.Objects, manifest => manifest.ToJsonString().Contains(server, StringComparison.Ordinal));
    }

    /// <summary>A pod that starts earlier could get another token of the old key.</summary>
    [Fact]
    public async Task Read_ServiceAccountKeyIsRotated_ReplacesThePodsWhenTheOldKeyIsDropped()
    {
        var trusting = await TemplateAsync(1, new() { Active = "old", Next = "new" });
        var reissuing = await TemplateAsync(2, new() { Active = "new", Retired = "old" });
        var dropping = await TemplateAsync(3, new() { Active = "new" });

        Assert.Equal(trusting, reissuing);
        Assert.NotEqual(reissuing, dropping);

        async Task<string> TemplateAsync(int generation, KeyRingStatus ring)
        {
            var keys = new ClusterKeysStatus { Generation = generation, Lines = [ring with { Name = RotationName.ServiceAccount }] };
            _cluster.Kubernetes.Put(ResourceTypes.ControlPlanes, _cluster.ControlPlane with { Status = new() { Keys = keys } });
            await _cluster.ReconcileRevisionsAsync();
            _cluster.PutNode("cp1", target: generation, runs: generation);
            return (await ReadAsync())!.Objects[^1]["spec"]!["template"]!.ToJsonString();
        }
    }

    private static ControlPlaneSpec Spec(string version) =>
        TestSpecs.Spec(version) with
        {
            KubeProxy = new KubeProxySpec { Enabled = true },
        };

    private async Task<string?> ImageAsync() =>
        await ReadAsync() is { Objects: [.., var daemonSet] }
            ? (string?)daemonSet["spec"]!["template"]!["spec"]!["containers"]![0]!["image"]
            : null;

    /// <param name="lostFor">How long cp2 has said before that it is as it is now.</param>
    private async Task<ManifestSet?> ReadAsync(TimeSpan lostFor = default)
    {
        var signers = _signers ??= SignerSet.Create(PkiSettings.From(Spec("v1.20.2"), TestSpecs.Facts.ControlPlaneEndpoint), _cluster.Time);
        ManifestSet? set = null;
        await _cluster.WithAsync(async caches =>
        {
            var source = new KubeProxyInputsReader(
                _cluster.Kubernetes,
                caches.Nodes,
                caches.KubeNodes,
                caches.Revisions,
                TestSpecs.Facts,
                () => signers
            );
            for (var ago = lostFor; ago > TimeSpan.Zero; ago -= TimeSpan.FromSeconds(30))
                source.OnNodeChanged(new(WatchEventType.Modified, HeardOf("cp2", _cluster.Time.GetUtcNow() - ago), null));
            set = await source.ReadAsync(_cluster.ControlPlane, TestContext.Current.CancellationToken);
        });
        return set;
    }

    private ControlPlaneNode HeardOf(string name, DateTimeOffset heartbeat)
    {
        var node = _cluster.Node(name);
        return node with { Status = node.Status! with { LastHeartbeat = heartbeat } };
    }
}
