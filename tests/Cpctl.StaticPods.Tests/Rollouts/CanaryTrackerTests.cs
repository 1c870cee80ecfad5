using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.Pki.Rotation;
using Cpctl.Pki.Tests;
using Cpctl.StaticPods.Rendering;
using Cpctl.StaticPods.Rollouts;
using Cpctl.TestSupport;

namespace Cpctl.StaticPods.Tests.Rollouts;

/// <summary>A change whose first node leaves. Every reconcile runs in a new controller, as after a failover.</summary>
[Trait("Category", "Unit")]
public sealed class CanaryTrackerTests
{
    private const string Machine = "machine: {files: [{path: /etc/fatal.conf, content: x, reboot: true}]}";
    private const string Kubelet = "kubelet: {extraArgs: {v: '3'}}";

    private readonly FakeCluster _cluster = new(TestSpecs.Spec() with { Images = new() { Cpctl = "cpctl:2" } });
    private readonly HashSet<string> _alive = [];

    private Condition Pool => _cluster.Kubernetes.Get(ResourceTypes.NodePools, null, "pool").Status!.Conditions[0];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public static MatrixTheoryData<string, string> Departures => new(["dies", "fails"], ["replaced", "deleted", "moved", "reinstalled"]);

    [Theory]
    [MemberData(nameof(Departures))]
    public async Task Machine_FirstNodeLeavesAfterItsFailure_ReachesNoOtherUntilARetry(string fate, string departure)
    {
        await BeginAsync(NodeRoles.ControlPlane, Machine);
        if (fate == "fails")
            Edit("n1", node => node.Status!.Machine = new() { Id = node.Spec.PoolMachine!.Id, Phase = MachinePhases.Failed });
        else
            _alive.Remove("n1");
        await PassAsync(60);

        await LeaveAsync(departure, NodeRoles.ControlPlane);
        Add("n4", NodeRoles.ControlPlane);
        await PassAsync(600);

        Assert.All(["n2", "n3", "n4"], name => Assert.Null(_cluster.Node(name).Spec.PoolMachine));
        Assert.Equal(PoolConditionReasons.MachineFailed, Pool.Reason);
        Assert.Matches("failed on n1.*`cpctl rollout retry`", Pool.Message);

        await RetryAsync();
        Assert.NotNull(_cluster.Node(departure == "reinstalled" ? "n1" : "n2").Spec.PoolMachine);
    }

    [Theory]
    [InlineData("replaced")]
    [InlineData("deleted")]
    [InlineData("moved")]
    public async Task Machine_FirstNodeLeavesWhileItIsHealthy_GoesOn(string departure)
    {
        await BeginAsync(NodeRoles.ControlPlane, Machine);
        await PassAsync(20);

        await LeaveAsync(departure, NodeRoles.ControlPlane);

        Assert.NotNull(_cluster.Node("n2").Spec.PoolMachine);
    }

    [Fact]
    public async Task Machine_FirstNodeLosesItsObjectButStaysInEtcd_ReachesNoOther()
    {
        await BeginAsync(NodeRoles.ControlPlane, Machine);
        var cluster = _cluster.ControlPlane;
        cluster.Status!.Etcd = new() { Members = [new() { Name = "n1", Healthy = true }] };
        _cluster.Kubernetes.Put(ResourceTypes.ControlPlanes, cluster);
        await PassAsync(20);

        await LeaveAsync("deleted", NodeRoles.ControlPlane);

        Assert.Null(_cluster.Node("n2").Spec.PoolMachine);
        Assert.Contains("had not finished trying", Pool.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Machine_FirstNodeIsMovedBeforeItHasReported_GoesOnWhenItReports()
    {
        await BeginAsync(NodeRoles.ControlPlane, Machine);
        await LeaveAsync("moved", NodeRoles.ControlPlane);

        await PassAsync(20);

        Assert.NotNull(_cluster.Node("n2").Spec.PoolMachine);
    }

    [Fact]
    public async Task Machine_FirstNodeIsDeletedBeforeItHasReported_StopsUntilItIsCorrected()
    {
        await BeginAsync(NodeRoles.Worker, Machine);
        await LeaveAsync("deleted", NodeRoles.Worker);
        Assert.Null(_cluster.Node("n2").Spec.PoolMachine);

        await PutPoolAsync("machine: {files: [{path: /etc/motd, content: a}]}");
        Assert.NotNull(_cluster.Node("n2").Spec.PoolMachine);
    }

    [Fact]
    public async Task Machine_AWorkerIsLostAfterAnotherHasProvedIt_GoesOn()
    {
        await BeginAsync(NodeRoles.Worker, Machine);
        Edit("n1", node => node.Status!.Machine = new() { Id = node.Spec.PoolMachine!.Id, Phase = MachinePhases.Applied });
        await SettleAsync();
        _alive.Remove("n2");
        await PassAsync(120);

        await _cluster.Kubernetes.DeleteAsync(ResourceTypes.ControlPlaneNodes, null, "n2", Token);
        await SettleAsync();

        Assert.NotNull(_cluster.Node("n3").Spec.PoolMachine);
    }

    [Fact]
    public async Task Kubelet_FailedNodeIsTakenOutOfThePool_StopsUntilItIsAssignedAgain()
    {
        await BeginAsync(NodeRoles.Worker, Kubelet);
        Edit("n1", node => (node.Status!.Phase, node.Status.FailureReason) = (AgentPhases.Failed, "no pod starts"));
        await SettleAsync();

        await LeaveAsync("moved", NodeRoles.Worker);
        Edit("n1", node => node.Status!.Phase = AgentPhases.Ready);
        await SettleAsync();
        Assert.Equal((PoolConditionReasons.KubeletFailed, null), (Pool.Reason, _cluster.Node("n2").Spec.PoolKubelet));
        Assert.Contains("no pod starts", Pool.Message, StringComparison.Ordinal);

        Edit("n1", node => node.Spec.Pool = "pool");
        await SettleAsync();
        Assert.NotNull(_cluster.Node("n1").Spec.PoolKubelet);
    }

    [Fact]
    public async Task Labels_FirstNodeIsDeletedWhileItIsNotReady_ReachNeitherOthersNorItsSuccessor()
    {
        await BeginAsync(NodeRoles.Worker, "labels: {site: a}");
        var first = _cluster.Kubernetes.Get(ResourceTypes.Nodes, null, "n1");
        first.Status = Waves.Node("n1", ready: ConditionStatus.False).Status;
        _cluster.Kubernetes.Put(ResourceTypes.Nodes, first);
        await SettleAsync();

        await LeaveAsync("deleted", NodeRoles.Worker);
        Add("n4", NodeRoles.Worker, created: _cluster.Time.GetUtcNow());
        await PassAsync(10);

        Assert.Equal(PoolConditionReasons.MarksFailed, Pool.Reason);
        Assert.All(["n2", "n3", "n4"], name => Assert.Null(_cluster.Kubernetes.Get(ResourceTypes.Nodes, null, name).Metadata.Labels));
    }

    [Fact]
    public async Task WorkerSettings_FirstNodeDiesAndIsDeleted_ReachNoOther()
    {
        await BeginAsync(NodeRoles.Worker, "drift: Correct", status => status.WorkerSettingsId = "earlier");
        Assert.NotNull(_cluster.Node("n1").Spec.WorkerSettings);
        await PassAsync(10);
        _alive.Remove("n1");
        await PassAsync(60);

        await LeaveAsync("deleted", NodeRoles.Worker);

        Assert.Equal(
            (BatchRolloutSummary.Failed, null),
            (Line(BatchRolloutSummary.Workers).Phase, _cluster.Node("n2").Spec.WorkerSettings)
        );
    }

    [Fact]
    public async Task Registries_FailedNodeIsDeleted_AreNobodysTurnUntilARetry()
    {
        await BeginAsync(NodeRoles.Worker, "drift: Correct", status => status.RegistriesId = "earlier");
        Edit("n1", node => (node.Status!.FailedRegistriesId, node.Status.RegistryProblem) = (RegistryRollout.IdOf("[]"), "no pull works"));
        await SettleAsync();

        await LeaveAsync("deleted", NodeRoles.Worker);
        Assert.Equal(
            (BatchRolloutSummary.Failed, 0),
            (Line(BatchRolloutSummary.Registries).Phase, Line(BatchRolloutSummary.Registries).Changing.Count)
        );

        await RetryAsync();
        Assert.Equal(["n2"], Line(BatchRolloutSummary.Registries).Changing);
    }

    [Theory]
    [MemberData(nameof(Departures))]
    public async Task Revision_FirstNodeLeavesAfterItsFailure_StaysStoppedAndASuccessorJoinsWithTheOldOne(string fate, string departure)
    {
        // Here a node leaves the rollout by its demotion. It has a pool's settings, so that makes a new revision.
        await BeginRevisionAsync();
        if (fate == "fails")
            Edit("n1", node => node.Status!.FailedRevision = 2);
        else
            _alive.Remove("n1");
        await PassRevisionsAsync(60);

        await LeaveAsync(departure == "moved" ? "replaced" : departure, NodeRoles.ControlPlane);
        await PassRevisionsAsync(1);
        if (departure == "moved")
            Edit("n1", node => (node.Spec.Role, node.Spec.Leave) = (NodeRoles.Worker, null));
        _cluster.PutNode("n4", target: 0);
        await PassRevisionsAsync(600);
        await _cluster.ReconcileStatusAsync();

        Assert.Equal([1, 1, 1], Targets("n2", "n3", "n4"));
        var degraded = _cluster.ControlPlane.Status!.Conditions.Single(condition => condition.Type == ConditionTypes.Degraded);
        Assert.Matches("failed on n1.*`cpctl rollout retry`", degraded.Message);
        Assert.Equal(departure == "replaced" ? 2 : 3, _cluster.Revisions()[^1].Number);
    }

    [Theory]
    [InlineData("retry")]
    [InlineData("spec")]
    [InlineData("pool")]
    public async Task Revision_StoppedWithoutItsNode_GoesOnAfterARetryOrACorrection(string remedy)
    {
        await BeginRevisionAsync();
        await LeaveAsync("deleted", NodeRoles.ControlPlane);
        await PassRevisionsAsync(1);
        Assert.IsType<RolloutStep.Stopped>(_cluster.Progress.Step);

        if (remedy == "retry")
            await RetryAsync();
        else if (remedy == "spec")
            _cluster.SetSpec(_cluster.ControlPlane.Spec with { ApiServer = new() { EventTTL = "3h" } });
        else
            Edit("n3", node => node.Spec.PoolKubelet = null);
        await PassRevisionsAsync(1);

        Assert.Equal([_cluster.Revisions()[^1].Number, 1], Targets("n2", "n3"));
    }

    [Theory]
    [InlineData(RotationName.Cluster)]
    [InlineData(RotationName.Etcd)]
    [InlineData(RotationName.FrontProxy)]
    [InlineData(RotationName.ServiceAccount)]
    [InlineData(RotationName.Encryption)]
    public async Task Revision_StoppedWithoutItsNode_StaysStoppedInARotation(string key)
    {
        await BeginRevisionAsync();
        await LeaveAsync("deleted", NodeRoles.ControlPlane);
        await PassRevisionsAsync(1);

        await BeginRotationAsync(key);

        Assert.Equal(4, Assert.IsType<RolloutStep.Stopped>(_cluster.Progress.Step).Revision);
        Assert.Equal([1, 1], Targets("n2", "n3"));
    }

    [Theory]
    [InlineData("dies")]
    [InlineData("fails")]
    public async Task Revision_FirstNodeIsOffAfterItsFailure_ARotationWaitsForThatNode(string fate)
    {
        await BeginRevisionAsync();
        await PassRevisionsAsync(10);
        if (fate == "fails")
            Edit("n1", node => node.Status!.FailedRevision = 2);
        _alive.Remove("n1");
        await PassRevisionsAsync(600);

        await BeginRotationAsync(RotationName.FrontProxy);
        Assert.Equal("n1 cannot be reached; revision 3 waits there", Assert.IsType<RolloutStep.Wait>(_cluster.Progress.Step).Reason);
        Assert.Equal([2, 1, 1], Targets("n1", "n2", "n3"));

        _alive.Add("n1");
        await PassRevisionsAsync(1);
        Assert.Equal([3, 1, 1], Targets("n1", "n2", "n3"));
    }

    [Fact]
    public async Task Revision_FirstNodeIsDeletedBeforeItsResult_Stops()
    {
        await BeginRevisionAsync();
        await PassRevisionsAsync(10);

        await LeaveAsync("deleted", NodeRoles.ControlPlane);
        await PassRevisionsAsync(1);

        Assert.Equal([1, 1], Targets("n2", "n3"));
    }

    [Fact]
    public async Task Revision_FailedNodeLeavesAfterAllOthersHaveCommitted_HoldsNoLaterOne()
    {
        await BeginRevisionAsync();
        foreach (var name in _alive.Where(one => one != "n1"))
            Edit(name, node => (node.Spec.TargetRevision, node.Status!.CurrentRevision, node.Status.LastGoodRevision) = (2, 2, 2));
        Edit("n1", node => node.Status!.FailedRevision = 2);
        await PassRevisionsAsync(60);

        await LeaveAsync("deleted", NodeRoles.ControlPlane);
        await PassRevisionsAsync(1);

        Assert.Equal([3, 2], Targets("n2", "n3"));
    }

    private long[] Targets(params string[] names) => [.. names.Select(name => _cluster.Node(name).Spec.TargetRevision)];

    private BatchRolloutSummary Line(string name) => _cluster.Progress.Waves.Lines!.Single(line => line.Name == name);

    private async Task BeginAsync(string role, string pool, Action<ControlPlaneNodeStatus>? more = null)
    {
        var cluster = _cluster.ControlPlane;
        cluster.Status = new()
        {
            Version = cluster.Spec.Version,
            ProvenGeneration = cluster.Metadata.Generation,
            Conditions = [Waves.SpecValid(cluster.Metadata.Generation)],
        };
        _cluster.Kubernetes.Put(ResourceTypes.ControlPlanes, cluster);
        _cluster.Progress.Waves.Publish(BatchRolloutControllerKind.AddOns, []);
        _cluster.Progress.Waves.Publish(BatchRolloutControllerKind.Manifests, []);
        foreach (var name in new[] { "n1", "n2", "n3" })
        {
            Add(name, role);
            Edit(name, node => more?.Invoke(node.Status!));
        }

        await PutPoolAsync(pool);
    }

    private async Task BeginRevisionAsync()
    {
        var settings = PoolKubelet.Write(new() { Configuration = new JsonObject { ["maxPods"] = 50 } });
        foreach (var name in new[] { "n1", "n2", "n3" })
        {
            _cluster.PutNode(name, target: 0);
            Edit(name, node => node.Spec.PoolKubelet = settings);
            _alive.Add(name);
        }

        await _cluster.ReconcileRevisionsAsync();
        foreach (var name in _alive)
            Edit(name, node => (node.Spec.TargetRevision, node.Status!.CurrentRevision, node.Status.LastGoodRevision) = (1, 1, 1));
        _cluster.SetSpec(_cluster.ControlPlane.Spec with { ApiServer = new() { EventTTL = "2h" } });
        await PassRevisionsAsync(1);
        Assert.Equal([2, 1, 1], Targets("n1", "n2", "n3"));
    }

    private Task BeginRotationAsync(string key)
    {
        var cluster = _cluster.ControlPlane;
        var ring = new KeyRingStatus
        {
            Name = key,
            Active = "a",
            Next = "b",
        };
        cluster.Status!.Keys = new() { Generation = 1, Lines = [ring] };
        _cluster.Kubernetes.Put(ResourceTypes.ControlPlanes, cluster);
        return PassRevisionsAsync(1);
    }

    private void Add(string name, string role, DateTimeOffset? created = null)
    {
        var (node, registered) = (Waves.Worker(name, "pool"), Waves.Node(name, _cluster.ControlPlane.Spec.Version));
        (node.Spec.Role, node.Metadata.Uid, registered.Metadata.CreationTimestamp) = (
            role,
            $"{name}-{_cluster.Time.GetUtcNow():T}",
            created
        );
        _cluster.Kubernetes.Put(ResourceTypes.ControlPlaneNodes, node);
        _cluster.Kubernetes.Put(ResourceTypes.Nodes, registered);
        Edit(name, added => added.Status!.Capabilities = new() { Names = AgentCapabilities.All });
        _alive.Add(name);
        Beat(name);
    }

    private async Task LeaveAsync(string how, string role)
    {
        if (how == "replaced")
        {
            Edit("n1", node => (node.Spec.Leave, node.Spec.Pool) = (true, "spares"));
        }
        else if (how == "moved")
        {
            Edit("n1", node => node.Spec.Pool = null);
        }
        else
        {
            await _cluster.Kubernetes.DeleteAsync(ResourceTypes.ControlPlaneNodes, null, "n1", Token);
            _alive.Remove("n1");
            if (how == "reinstalled")
                Add("n1", role);
        }

        if (_cluster.Revisions().Count == 0)
            await SettleAsync();
    }

    private void Edit(string name, Action<ControlPlaneNode> change)
    {
        var node = _cluster.Node(name);
        change(node);
        _cluster.Kubernetes.Put(ResourceTypes.ControlPlaneNodes, node);
    }

    private void Beat(string name)
    {
        var now = _cluster.Time.GetUtcNow();
        Edit(name, node => (node.Status!.LastHeartbeat, node.Status.Diagnostics) = (now, new() { ReportedAt = now, ObservedAt = now }));
    }

    private void Advance(int seconds)
    {
        _cluster.Time.Advance(TimeSpan.FromSeconds(seconds));
        foreach (var name in _alive)
            Beat(name);
    }

    private Task PassAsync(int seconds)
    {
        Advance(seconds);
        return SettleAsync();
    }

    private async Task PassRevisionsAsync(int seconds)
    {
        Advance(seconds);
        await _cluster.ReconcileRevisionsAsync();
        for (var round = 0; round < 3; round++)
            await _cluster.ReconcileRolloutAsync();
    }

    private async Task RetryAsync()
    {
        await new RolloutRetry(_cluster.Kubernetes, new ImpatientTime(_cluster.Time.GetUtcNow()), TextWriter.Null).RunAsync(false, Token);
        if (_cluster.Revisions().Count == 0)
            await SettleAsync();
    }

    private Task PutPoolAsync(string spec)
    {
        var pool = new NodePool
        {
            Metadata = new() { Name = "pool" },
            Spec = MachineSpecs.Pool(spec),
        };
        _cluster.Kubernetes.Put(ResourceTypes.NodePools, pool);
        return SettleAsync();
    }

    private async Task SettleAsync()
    {
        for (var rounds = 0; ; rounds++)
        {
            var before = _cluster.Kubernetes.Writes.Count;
            await _cluster.ReconcilePoolsAsync();
            if (_cluster.Kubernetes.Writes.Count == before)
                return;
            Assert.True(rounds < 10, string.Join('\n', _cluster.Kubernetes.Writes));
        }
    }
}
