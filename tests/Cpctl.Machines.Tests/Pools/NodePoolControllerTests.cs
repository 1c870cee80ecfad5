using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.Pki.Tests;
using Cpctl.StaticPods.NodeObjects;
using Cpctl.StaticPods.Rendering;
using Cpctl.StaticPods.Rollouts;
using Cpctl.TestSupport;

namespace Cpctl.Machines.Tests.Pools;

[Trait("Category", "Unit")]
public sealed class NodePoolControllerTests
{
    private readonly FakeCluster _cluster = new(TestSpecs.Spec());

    public NodePoolControllerTests()
    {
        PutNode("w1", "gpu");
        PutNode("w2", "gpu");
    }

    [Fact]
    public async Task Reconcile_Workers_ChangeOneAfterTheOther()
    {
        PutPool(new KubeletSpec { Configuration = new JsonObject { ["maxPods"] = 50 } });

        await _cluster.ReconcilePoolsAsync();
        await _cluster.ReconcilePoolsAsync();
        Assert.Equal(("""{"maxPods":50}""", null), (Given("w1"), Given("w2")));
        Assert.Equal("2 0 2 False RollingOut", Status());

        Report("w1");
        await _cluster.ReconcilePoolsAsync();
        Assert.NotNull(Given("w2"));

        Report("w2");
        await _cluster.ReconcilePoolsAsync();
        Assert.Equal("2 2 2 True AsExpected", Status());
    }

    [Fact]
    public async Task Reconcile_KubeletThatFails_StopsThePoolUntilItIsCorrected()
    {
        PutPool(new KubeletSpec { Configuration = new JsonObject { ["resolvConf"] = "/missing" } });
        await _cluster.ReconcilePoolsAsync();
        Report("w1", failure: "the kubelet starts no pod");
        await _cluster.ReconcilePoolsAsync();

        Assert.Null(Given("w2"));
        Assert.Equal("2 0 2 False KubeletFailed", Status());
        await _cluster.ReconcileStatusAsync();
        Assert.Contains("the kubelet starts no pod", Condition().Message, StringComparison.Ordinal);

        PutPool(new KubeletSpec { Configuration = new JsonObject { ["maxPods"] = 50 } });
        await _cluster.ReconcilePoolsAsync();
        Assert.Equal(("""{"maxPods":50}""", null), (Given("w1"), Given("w2")));
    }

    [Fact]
    public async Task Reconcile_PoolThatBreaksARule_ChangesNothing()
    {
        PutPool(new KubeletSpec { Configuration = new JsonObject { ["staticPodPath"] = "/tmp" } }, label: "site");

        await _cluster.ReconcilePoolsAsync();

        Assert.Null(Given("w1"));
        Assert.False(Labels("w1").ContainsKey("site"));
        Assert.Equal("2 0 2 False Invalid", Status());
        Assert.StartsWith("spec.kubelet.staticPodPath: is set by cpctl", Pool().Status!.Conditions[0].Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Reconcile_Labels_ComeAndGoWithThePool()
    {
        await _cluster.WellAsync();
        await _cluster.ReconcileStatusAsync();
        PutPool(null, label: "site");
        await _cluster.ReconcilePoolsAsync();
        Assert.Equal("yes", Labels("w1")["site"]);
        Assert.Equal(["own"], Labels("w2").Keys);
        Assert.Equal("2 1 2 False RollingOut", Status());

        await _cluster.ReconcilePoolsAsync();
        Assert.Equal(["own"], Labels("w2").Keys);

        _cluster.Time.Advance(TimeSpan.FromSeconds(5));
        await _cluster.ReconcilePoolsAsync();
        await _cluster.ReconcilePoolsAsync();
        Assert.Equal(("yes", "2 2 2 True AsExpected"), (Labels("w2")["site"], Status()));

        PutPool(null, label: "zone");
        await _cluster.ReconcilePoolsAsync();
        Assert.Equal(["own", "zone"], Labels("w1").Keys.Order());

        _cluster.EditNode("w1", node => node.Spec.Pool = null);
        await _cluster.ReconcilePoolsAsync();
        Assert.Equal(["own"], Labels("w1").Keys);
        Assert.Null(_cluster.Node("w1").Spec.PoolLabels);
    }

    [Fact]
    public async Task Reconcile_FirstNodeIsNotReadyWithNewLabels_FallsBackUntilARetry()
    {
        await _cluster.WellAsync();
        await _cluster.ReconcileStatusAsync();
        _cluster.EditNode("w1", node => node.Spec.PoolLabels = ["own"]);
        PutPool(null, label: "site");
        await _cluster.ReconcilePoolsAsync();
        PutReady("w1", ConditionStatus.False);
        await _cluster.ReconcilePoolsAsync();
        Assert.Equal(["site"], Labels("w1").Keys);

        _cluster.Time.Advance(TimeSpan.FromMinutes(5));
        await _cluster.ReconcilePoolsAsync();
        PutReady("w1", ConditionStatus.True);
        await _cluster.ReconcilePoolsAsync();
        Assert.All(["w1", "w2"], name => Assert.Equal(KeyValuePair.Create("own", "1"), Assert.Single(Labels(name))));
        Assert.Equal("2 0 2 False MarksFailed", Status());

        _cluster.EditControlPlane(cluster => cluster.Status!.Rollouts = [new() { Name = "pool/gpu", Phase = BatchRolloutSummary.Failed }]);
        var retry = new RolloutRetry(_cluster.Kubernetes, new ImpatientTime(_cluster.Time.GetUtcNow()), TextWriter.Null);
        await retry.RunAsync(dryRun: false, TestContext.Current.CancellationToken);
        await _cluster.ReconcilePoolsAsync();
        Assert.Equal(["site"], Labels("w1").Keys);
    }

    [Fact]
    public async Task Reconcile_RegistryCredentials_AreOneNodesTurn()
    {
        await _cluster.WellAsync();
        await _cluster.ReconcileStatusAsync();
        foreach (var node in new[] { _cluster.Node("w1"), _cluster.Node("w2") })
        {
            var now = node.Status!.LastHeartbeat = _cluster.Time.GetUtcNow();
            (node.Status.RegistriesId, node.Status.Diagnostics) = (
                RegistryRollout.IdOf("[]"),
                new() { ReportedAt = now, ObservedAt = now }
            );
            _cluster.Kubernetes.Put(ResourceTypes.ControlPlaneNodes, node);
        }

        var secret = new Secret
        {
            Metadata = new() { Name = RegistryRollout.CredentialsSecret, Namespace = "cpctl-system" },
        };
        _cluster.Kubernetes.Put(ResourceTypes.Secrets, secret);
        _cluster.Progress.Waves.Publish(BatchRolloutControllerKind.AddOns, []);
        _cluster.Progress.Waves.Publish(BatchRolloutControllerKind.Manifests, []);
        await _cluster.ReconcilePoolsAsync();

        Assert.Equal(["w1"], _cluster.Progress.Waves.Lines!.Single(line => line.Name == BatchRolloutSummary.Registries).Changing);
    }

    [Fact]
    public async Task Reconcile_Registries_AreAssignedAndLeaveWithThePool()
    {
        PutPool(null, registry: "registry.example.org");
        await _cluster.ReconcilePoolsAsync();
        Assert.All(["w1", "w2"], name => Assert.Equal("registry.example.org", Assert.Single(Registries(name)).Host));
        Assert.Equal("2 2 2 True AsExpected", Status());

        PutPool(null, registry: "team");
        await _cluster.ReconcilePoolsAsync();
        Assert.StartsWith("spec.registries[0].host: ", Pool().Status!.Conditions[0].Message, StringComparison.Ordinal);
        Assert.Single(Registries("w1"));

        _cluster.EditNode("w1", node => node.Spec.Pool = null);
        await _cluster.ReconcilePoolsAsync();
        Assert.Null(_cluster.Node("w1").Spec.PoolRegistries);
    }

    [Fact]
    public async Task Reconcile_NodeThatLeavesItsPool_GivesTheSettingsBack()
    {
        PutNode("w1", pool: null, kubelet: """{"maxPods":50}""");

        await _cluster.ReconcilePoolsAsync();

        Assert.Null(Given("w1"));
    }

    [Fact]
    public async Task Reconcile_PoolThatDoesNotExist_LeavesTheNodeAndIsTold()
    {
        PutNode("w1", "gpu", """{"maxPods":50}""");

        await _cluster.ReconcilePoolsAsync();
        await _cluster.ReconcileStatusAsync();

        Assert.Equal("""{"maxPods":50}""", Given("w1"));
        Assert.Equal(("False", "PoolMissing"), (Condition().Status, Condition().Reason));
        Assert.StartsWith("there is no NodePool gpu, to which w1, w2 should belong", Condition().Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Reconcile_ControlPlaneNode_GetsARevisionWithItsOwnKubelet()
    {
        _cluster.PutNode("cp1", target: 1, runs: 1);
        _cluster.PutNode("cp2", target: 1, runs: 1);
        await _cluster.ReconcileRevisionsAsync();
        _cluster.EditNode("cp2", node => node.Spec.PoolKubelet = """{"maxPods":50}""");
        await _cluster.ReconcileRevisionsAsync();

        var revision = _cluster.Revisions()[^1];
        Assert.Equal(ComponentNames.Kubelet, Assert.Single(revision.Changed));
        Assert.DoesNotContain("maxPods", Kubelet("cp1"), StringComparison.Ordinal);
        Assert.Contains("maxPods: 50", Kubelet("cp2"), StringComparison.Ordinal);

        string Kubelet(string node) =>
            NodePlaceholders
                .Fill(revision, TestSpecs.Node with { Name = node }, 6444)
                .Single(file => file.Path == "/var/lib/kubelet/config.yaml")
                .Text;
    }

    [Fact]
    public async Task Reconcile_KubeletsFromImages_ReachNodesWithoutAPoolInTurn()
    {
        PutNode("w1", pool: null);
        PutNode("w2", pool: null);
        PutCluster("v1.20.1");
        await _cluster.ReconcilePoolsAsync();
        Assert.Null(Given("w1"));

        PutCluster("v1.20.2");
        await _cluster.ReconcilePoolsAsync();
        await _cluster.ReconcilePoolsAsync();
        Assert.Equal("""{"source":{"image":"registry.k8s.io/kubelet:v1.20.2","type":"Image"}}""", Given("w1"));
        Assert.Null(Given("w2"));

        Report("w1", failure: "the kubelet starts no pod");
        await _cluster.ReconcilePoolsAsync();
        await _cluster.ReconcileStatusAsync();
        Assert.Null(Given("w2"));
        Assert.StartsWith("w1 went back to its previous kubelet", Condition().Message, StringComparison.Ordinal);

        Report("w1");
        await _cluster.ReconcilePoolsAsync();
        Assert.Equal(Given("w1"), Given("w2"));
    }

    private void PutCluster(string servers) =>
        _cluster.EditControlPlane(cluster =>
        {
            cluster.Spec.Kubelet = new KubeletSpec { Source = new KubeletSourceSpec { Type = KubeletSourceSpec.ImageType } };
            cluster.Status = new ControlPlaneStatus { Version = servers, Conditions = [Waves.SpecValid(cluster.Metadata.Generation)] };
        });

    private void PutReady(string name, string ready)
    {
        var node = _cluster.Kubernetes.Get(ResourceTypes.Nodes, null, name);
        node.Status = new() { Conditions = [new() { Type = "Ready", Status = ready }] };
        _cluster.Kubernetes.Put(ResourceTypes.Nodes, node);
    }

    private IReadOnlyList<RegistrySpec> Registries(string name) =>
        new NodeImageRegistries([], _cluster.Node(name).Spec.PoolRegistries).Merge();

    private void PutPool(KubeletSpec? kubelet, string? label = null, string? registry = null) =>
        _cluster.Kubernetes.Put(
            ResourceTypes.NodePools,
            new NodePool
            {
                Metadata = new ObjectMeta { Name = "gpu" },
                Spec = new NodePoolSpec
                {
                    Kubelet = kubelet,
                    Registries = [.. new[] { registry }.OfType<string>().Select(host => new RegistrySpec { Host = host })],
                    Labels = new[] { label }.OfType<string>().ToDictionary(key => key, _ => "yes"),
                },
            }
        );

    private void PutNode(string name, string? pool, string? kubelet = null)
    {
        var node = Waves.Worker(name, pool);
        node.Spec.PoolKubelet = kubelet;
        node.Status!.LastHeartbeat = null;
        _cluster.Kubernetes.Put(ResourceTypes.ControlPlaneNodes, node);
        _cluster.Kubernetes.Put(
            ResourceTypes.Nodes,
            new KubeNode
            {
                Metadata = new ObjectMeta
                {
                    Name = name,
                    Labels = new Dictionary<string, string> { ["own"] = "1" },
                },
                Status = new KubeNodeStatus { Conditions = [new Condition { Type = "Ready", Status = "True" }] },
            }
        );
    }

    /// <summary>Reports, as the node's agent would, that it has applied its pool's kubelet settings or has rolled them back.</summary>
    private void Report(string name, string? failure = null) =>
        _cluster.EditNode(name, node =>
            node.Status = failure is null
                ? new ControlPlaneNodeStatus { Phase = AgentPhases.Ready, PoolKubeletId = PoolKubelet.IdOf(Given(name)) }
                : new ControlPlaneNodeStatus { Phase = AgentPhases.Failed, FailureReason = failure }
        );

    private Condition Condition() => _cluster.Condition("NodePoolsApplied");

    private string? Given(string name) => _cluster.Node(name).Spec.PoolKubelet;

    private NodePool Pool() => _cluster.Kubernetes.Get(ResourceTypes.NodePools, null, "gpu");

    private IReadOnlyDictionary<string, string> Labels(string name) =>
        _cluster.Kubernetes.Get(ResourceTypes.Nodes, null, name).Metadata.Labels!;

    private string Status() =>
        Pool().Status is { } status
            ? $"{status.Nodes} {status.Updated} {status.Ready} {status.Conditions[0].Status} {status.Conditions[0].Reason}"
            : "none";
}
