using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.Cluster.AddOns;
using Cpctl.Cluster.Dns;
using Cpctl.Cluster.KubeProxy;
using Cpctl.TestSupport;
using Microsoft.Extensions.Time.Testing;

namespace Cpctl.Cluster.Tests.AddOns;

/// <summary>kube-proxy and DNS on three nodes. The test applies the sets and creates the pods, as Kubernetes would.</summary>
[Trait("Category", "Unit")]
public sealed class AddOnRolloutPlannerTests
{
    private const string Good = "good:v1.30.2";
    private const string Next = "next:v1.30.2";

    private readonly FakeKubernetes _kubernetes = new();
    private readonly FakeTimeProvider _time = new(Waves.Now);
    private readonly KubeNode[] _nodes = [Waves.Node("n1"), Waves.Node("n2"), Waves.Node("n3")];
    private AddOnRolloutPlanner? _rollouts;
    private AddOnDefinition _addOn = AddOnDefinition.KubeProxy;
    private string _authorities = "CA";
    private JsonObject _workload = [];
    private JsonObject _configMap = [];

    private string? Image => (string?)_workload["spec"]!["template"]!["spec"]!["containers"]![0]!["image"];

    private string? Strategy => (string?)_workload["spec"]!["updateStrategy"]!["type"];

    [Fact]
    public async Task Decide_NewImage_ReachesOnePodAndThenBatches()
    {
        await InstallAsync();
        var cluster = Cluster(Next);
        cluster.Spec.Rollout.MaxUnavailable = 2;

        Assert.Equal("rollingOut", await StepAsync(cluster));
        Assert.Equal((Next, "OnDelete"), (Image, Strategy));
        Assert.Equal("rollingOut n1", await StepAsync(cluster));
        PutPod("n1", "ContainerCreating");
        Assert.Equal("rollingOut", await StepAsync(cluster));
        PutPod("n1");
        Assert.Equal("paused", await StepAsync(Cluster(Next, "paused")));
        Assert.Equal("rollingOut n2 n3", await StepAsync(cluster));
        PutPod("n2");
        PutPod("n3");
        Assert.Equal("complete", await StepAsync(cluster));
        Assert.Equal((Next, "RollingUpdate"), (Image, Strategy));
    }

    [Theory]
    [InlineData("paused", "paused")]
    [InlineData("refused", "rollingOut")]
    [InlineData("unchecked", "rollingOut")]
    public async Task Decide_Held_ChangesAndRemovesNothing(string state, string phase)
    {
        await InstallAsync();
        var (before, cluster) = (_workload.ToJsonString() + _configMap.ToJsonString(), Cluster(Next, state));
        cluster.Spec.KubeProxy.Mode = KubeProxyMode.Ipvs;

        Assert.Equal(phase, await StepAsync(cluster));
        Assert.Equal(before, _workload.ToJsonString() + _configMap.ToJsonString());

        cluster.Spec.KubeProxy.Enabled = false;
        Assert.Null(Assert.Single((await DecideAsync(cluster)).Sets).Set);
    }

    [Theory]
    [InlineData("ImagePullBackOff", 0)]
    [InlineData("ContainerCreating", 5)]
    [InlineData("CreateContainerConfigError", 5)]
    public async Task Decide_FirstPodFails_FallsBackUntilARetry(string waiting, int minutes)
    {
        await InstallAsync();
        var (cluster, files) = (Cluster(Next), _configMap.ToJsonString());
        cluster.Spec.KubeProxy.Mode = KubeProxyMode.Ipvs;
        await StepAsync(cluster);
        PutPod("n1", waiting);
        _time.Advance(TimeSpan.FromMinutes(minutes));

        Assert.Equal("failed", await StepAsync(cluster));
        Assert.Equal("failed", await StepAsync(cluster));
        Assert.Equal((Good, "RollingUpdate", files), (Image, Strategy, _configMap.ToJsonString()));
        Assert.DoesNotContain("ipvs", _workload.ToJsonString(), StringComparison.Ordinal);
        Assert.Contains(waiting, (await DecideAsync(cluster)).Line!.Message, StringComparison.Ordinal);
        Assert.Equal(BatchRolloutSummary.Complete, (await DecideAsync(Cluster(Good))).Line!.Phase);

        cluster.Metadata.Annotations = new Dictionary<string, string> { [BatchRolloutSummary.RetryAnnotation] = "1" };
        Assert.Equal("rollingOut", await StepAsync(cluster));
        Assert.Equal(Next, Image);
    }

    [Fact]
    public async Task Decide_ChangeIsTakenBackDuringItsTrial_LetsKubernetesReplaceTheBrokenPods()
    {
        await InstallAsync();
        await StepAsync(Cluster(Next));
        PutPod("n1", "ContainerCreating");
        PutPod("n2", "ContainerCreating");

        await StepAsync(Cluster(Good));

        Assert.Equal((Good, "RollingUpdate"), (Image, Strategy));
    }

    [Fact]
    public async Task Decide_NodeIsOff_DelaysOnlyItselfUnlessItHasTheNewPod()
    {
        await InstallAsync();
        await StepAsync(Cluster(Next));
        _nodes[0] = Waves.Node("n1", ready: ConditionStatus.Unknown);
        Assert.Equal("rollingOut n2", await StepAsync(Cluster(Next)));

        PutPod("n2");
        _nodes[1] = Waves.Node("n2", ready: ConditionStatus.Unknown);
        Assert.Equal("rollingOut", await StepAsync(Cluster(Next)));
    }

    [Fact]
    public async Task Decide_NodeGoesOffAfterAnotherHasProvedThePod_GoesOn()
    {
        await InstallAsync();
        await StepAsync(Cluster(Next));
        PutPod("n1");
        PutPod("n2");
        _nodes[1] = Waves.Node("n2", ready: ConditionStatus.Unknown);
        _time.Advance(TimeSpan.FromMinutes(10));

        Assert.Equal("rollingOut n3", await StepAsync(Cluster(Next)));
    }

    [Fact]
    public async Task Decide_NewPodIsNeverCreated_FallsBack()
    {
        await InstallAsync();
        await StepAsync(Cluster(Next));
        await _kubernetes.DeleteAsync(ResourceTypes.Pods, AddOnDefinition.Namespace, "n1", TestContext.Current.CancellationToken);
        Assert.Equal("rollingOut", await StepAsync(Cluster(Next)));

        _time.Advance(TimeSpan.FromMinutes(5));

        Assert.Equal("failed", await StepAsync(Cluster(Next)));
        Assert.Equal(Good, Image);
    }

    [Fact]
    public async Task Decide_KubeletHasJustStarted_WaitsForItsPod()
    {
        await InstallAsync();
        await StepAsync(Cluster(Next));
        PutPod("n1", "CreateContainerConfigError");

        Assert.Equal(("rollingOut", Next), (await StepAsync(Cluster(Next)), Image));
    }

    [Fact]
    public async Task Decide_Dns_PausesItsDeploymentAndFallsBack()
    {
        _addOn = AddOnDefinition.Dns;
        await InstallAsync();
        await StepAsync(Cluster(Next));

        Assert.Equal("paused", await StepAsync(Cluster(Next, "paused")));
        Assert.True((bool?)_workload["spec"]!["paused"]);

        PutPod("n1", "ImagePullBackOff");
        Assert.Equal("failed", await StepAsync(Cluster(Next, "paused")));
        Assert.Equal((Good, null), (Image, _workload["spec"]!["paused"]));
    }

    [Fact]
    public async Task Decide_TooFewNodesHaveRoomForDns_KeepsItsPodsUntilEnoughHave()
    {
        _addOn = AddOnDefinition.Dns;
        await InstallAsync();
        PutLoad("n1", "960m");
        PutLoad("n2", "1");

        Assert.Equal(("rollingOut", Good), (await StepAsync(Cluster(Next)), Image));
        var decision = await DecideAsync(Cluster(Next));
        Assert.True(decision.LacksRoom);
        Assert.Contains("n1 lacks 60m of CPU", decision.Line!.Message, StringComparison.Ordinal);

        PutLoad("n2", "900m");
        Assert.Equal(("rollingOut", Next), (await StepAsync(Cluster(Next)), Image));
    }

    [Fact]
    public async Task Decide_NodesAreFullInARotation_DnsGetsTheNewAuthority()
    {
        _addOn = AddOnDefinition.Dns;
        await InstallAsync();
        Array.ForEach(_nodes, node => PutLoad(node.Metadata.Name!, "1"));
        _authorities = "rotated";

        await StepAsync(Cluster(Good));

        Assert.Contains("rotated", _workload["spec"]!.ToJsonString(), StringComparison.Ordinal);
    }

    /// <summary>Gives the node one core, and a user's pod that requests <paramref name="cpu"/>.</summary>
    private void PutLoad(string node, string cpu)
    {
        _kubernetes.Raw[$"/api/v1/nodes/{node}"] = """{"status":{"allocatable":{"cpu":"1","memory":"1Gi","pods":"110"}}}""";
        _kubernetes.Raw[$"/api/v1/pods?fieldSelector=spec.nodeName%3D{node}&resourceVersion=0"] =
            $$"""{"items":[{"spec":{"containers":[{"resources":{"requests":{"cpu":"{{cpu}}"} } }]} }]}""";
    }

    private static ControlPlane Cluster(string image, string state = "proven")
    {
        var cluster = Waves.Cluster(state);
        (cluster.Spec.KubeProxy.Enabled, cluster.Spec.Dns) = (true, new DnsSpec());
        (cluster.Spec.Images.KubeProxy, cluster.Spec.Images.CoreDNS) = (image, image);
        return cluster;
    }

    private async Task InstallAsync()
    {
        Assert.Equal("complete", await StepAsync(Cluster(Good)));
        Array.ForEach(_nodes, node => PutPod(node.Metadata.Name!));
        Array.ForEach(_nodes, node => PutLoad(node.Metadata.Name!, "0"));
    }

    private async Task<AddOnRolloutDecision> DecideAsync(ControlPlane cluster)
    {
        _rollouts ??= new AddOnRolloutPlanner(
            _kubernetes.For(AddOnController.Declaration),
            () => _nodes,
            (one, _) => Task.FromResult(KubeProxyManifests.Render(one.Spec, new("api:6443", "CA", [Waves.Version], [Waves.Version]))),
            spec => DnsManifests.Render(spec, new(_authorities, [Waves.Version], _nodes)),
            _time
        );
        return (await _rollouts.DecideAsync(cluster, TestContext.Current.CancellationToken))[_addOn.IsDaemonSet ? 0 : 1];
    }

    /// <returns>The phase, and the nodes whose pods are to be replaced.</returns>
    private async Task<string> StepAsync(ControlPlane cluster)
    {
        var decision = await DecideAsync(cluster);
        if (decision.Sets[0].Set is { Objects: var objects })
        {
            _workload = objects.Single(obj => (string?)obj["kind"] == _addOn.Kind);
            _configMap = objects.Single(obj => (string?)obj["kind"] == "ConfigMap");
            _workload["metadata"]!["labels"]!["cpctl.dev/manifests"] = _addOn.Set;
            var stored = _workload.DeepClone().AsObject();
            stored["status"] = new JsonObject
            {
                ["numberAvailable"] = 3,
                ["availableReplicas"] = 2,
                ["observedGeneration"] = 99,
            };
            _kubernetes.Raw[$"/apis/apps/v1/namespaces/kube-system/{_addOn.Kind.ToLowerInvariant()}s/{_addOn.Workload}"] =
                stored.ToJsonString();
            await _kubernetes.ApplyAsync(_configMap.DeepClone().AsObject(), "test", TestContext.Current.CancellationToken);
        }

        return string.Join(' ', decision.Replace.Select(pod => pod.Spec!.NodeName).Order().Prepend(decision.Line!.Phase));
    }

    /// <summary>Creates the node's pod from the present template.</summary>
    /// <param name="waiting">Why its container does not run; null for a ready pod.</param>
    private void PutPod(string node, string? waiting = null) =>
        _kubernetes.Put(
            ResourceTypes.Pods,
            new Pod
            {
                Metadata = new()
                {
                    Name = node,
                    Namespace = AddOnDefinition.Namespace,
                    Labels = new Dictionary<string, string> { ["k8s-app"] = _addOn.Selector.Split('=')[1] },
                    Annotations = new Dictionary<string, string>
                    {
                        [AddOnRolloutState.IdAnnotation] = AddOnRolloutState.Live(_workload).Id!,
                    },
                },
                Spec = new() { NodeName = node },
                Status = new()
                {
                    Conditions =
                    [
                        new()
                        {
                            Type = "Ready",
                            Status = waiting is null ? "True" : "False",
                            LastTransitionTime = Waves.Now,
                        },
                    ],
                    ContainerStatuses = [new() { State = new() { Waiting = waiting is null ? null : new() { Reason = waiting } } }],
                },
            }
        );
}
