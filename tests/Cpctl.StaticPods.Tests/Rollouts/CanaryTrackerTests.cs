using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.StaticPods.Rollouts;
using Cpctl.TestSupport;

namespace Cpctl.StaticPods.Tests.Rollouts;

/// <summary>A change of a pool, of workers or of registries whose first node leaves.</summary>
[Trait("Category", "Unit")]
public sealed class CanaryTrackerTests : CanaryScenario
{
    private const string Machine = "machine: {files: [{path: /etc/fatal.conf, content: x, reboot: true}]}";
    private const string Kubelet = "kubelet: {extraArgs: {v: '3'}}";

    private Condition Pool => Cluster.Kubernetes.Get(ResourceTypes.NodePools, null, "pool").Status!.Conditions[0];

    [Theory]
    [MemberData(nameof(Departures))]
    public async Task Machine_FirstNodeLeavesAfterItsFailure_ReachesNoOtherUntilARetry(string fate, string departure)
    {
        await BeginAsync(NodeRoles.ControlPlane, Machine);
        if (fate == "fails")
            Edit("n1", node => node.Status!.Machine = new() { Id = node.Spec.PoolMachine!.Id, Phase = MachinePhases.Failed });
        else
            Alive.Remove("n1");
        await PassAsync(60);

        await LeaveAsync(departure, NodeRoles.ControlPlane);
        Add("n4", NodeRoles.ControlPlane);
        await PassAsync(600);

        Assert.All(["n2", "n3", "n4"], name => Assert.Null(Cluster.Node(name).Spec.PoolMachine));
        Assert.Equal(PoolConditionReasons.MachineFailed, Pool.Reason);
        Assert.Matches("failed on n1.*`cpctl rollout retry`", Pool.Message);

        await RetryAsync();
        Assert.NotNull(Cluster.Node(departure == "reinstalled" ? "n1" : "n2").Spec.PoolMachine);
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

        Assert.NotNull(Cluster.Node("n2").Spec.PoolMachine);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Machine_FirstNodeLosesItsObjectButMayBeInEtcd_ReachesNoOther(bool areMembersKnown)
    {
        await BeginAsync(NodeRoles.ControlPlane, Machine);
        Cluster.EditControlPlane(cluster =>
            cluster.Status!.Etcd = areMembersKnown ? new() { Members = [new() { Name = "n1", Healthy = true }] } : null
        );
        await PassAsync(20);

        await LeaveAsync("deleted", NodeRoles.ControlPlane);

        Assert.Null(Cluster.Node("n2").Spec.PoolMachine);
        Assert.Contains("had not finished trying", Pool.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Machine_FirstNodeIsMovedBeforeItHasReported_GoesOnWhenItReports()
    {
        await BeginAsync(NodeRoles.ControlPlane, Machine);
        await LeaveAsync("moved", NodeRoles.ControlPlane);

        await PassAsync(20);

        Assert.NotNull(Cluster.Node("n2").Spec.PoolMachine);
    }

    [Fact]
    public async Task Machine_FirstNodeIsDeletedBeforeItHasReported_StopsUntilItIsCorrected()
    {
        await BeginAsync(NodeRoles.Worker, Machine);
        await LeaveAsync("deleted", NodeRoles.Worker);
        Assert.Null(Cluster.Node("n2").Spec.PoolMachine);

        await PutPoolAsync("machine: {files: [{path: /etc/motd, content: a}]}");
        Assert.NotNull(Cluster.Node("n2").Spec.PoolMachine);
    }

    [Fact]
    public async Task Machine_AWorkerIsLostAfterAnotherHasProvedIt_GoesOn()
    {
        await BeginAsync(NodeRoles.Worker, Machine);
        Edit("n1", node => node.Status!.Machine = new() { Id = node.Spec.PoolMachine!.Id, Phase = MachinePhases.Applied });
        await SettleAsync();
        Alive.Remove("n2");
        await PassAsync(120);

        await Cluster.Kubernetes.DeleteAsync(ResourceTypes.ControlPlaneNodes, null, "n2", Cancellation);
        await SettleAsync();

        Assert.NotNull(Cluster.Node("n3").Spec.PoolMachine);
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
        Assert.Equal((PoolConditionReasons.KubeletFailed, null), (Pool.Reason, Cluster.Node("n2").Spec.PoolKubelet));
        Assert.Contains("no pod starts", Pool.Message, StringComparison.Ordinal);

        Edit("n1", node => node.Spec.Pool = "pool");
        await SettleAsync();
        Assert.NotNull(Cluster.Node("n1").Spec.PoolKubelet);
    }

    [Fact]
    public async Task Labels_FirstNodeIsDeletedWhileItIsNotReady_ReachNeitherOthersNorItsSuccessor()
    {
        await BeginAsync(NodeRoles.Worker, "labels: {site: a}");
        var first = Cluster.Kubernetes.Get(ResourceTypes.Nodes, null, "n1");
        first.Status = Waves.Node("n1", ready: ConditionStatus.False).Status;
        Cluster.Kubernetes.Put(ResourceTypes.Nodes, first);
        await SettleAsync();

        await LeaveAsync("deleted", NodeRoles.Worker);
        Add("n4", NodeRoles.Worker, created: Cluster.Time.GetUtcNow());
        await PassAsync(10);

        Assert.Equal(PoolConditionReasons.MarksFailed, Pool.Reason);
        Assert.All(["n2", "n3", "n4"], name => Assert.Null(Cluster.Kubernetes.Get(ResourceTypes.Nodes, null, name).Metadata.Labels));
    }

    [Fact]
    public async Task WorkerSettings_FirstNodeDiesAndIsDeleted_ReachNoOther()
    {
        await BeginAsync(NodeRoles.Worker, "drift: Correct", status => status.WorkerSettingsId = "earlier");
        Assert.NotNull(Cluster.Node("n1").Spec.WorkerSettings);
        await PassAsync(10);
        Alive.Remove("n1");
        await PassAsync(60);

        await LeaveAsync("deleted", NodeRoles.Worker);

        Assert.Equal((BatchRolloutSummary.Failed, null), (Line(BatchRolloutSummary.Workers).Phase, Cluster.Node("n2").Spec.WorkerSettings));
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

    private BatchRolloutSummary Line(string name) => Cluster.Progress.Waves.Lines!.Single(line => line.Name == name);

    private async Task BeginAsync(string role, string pool, Action<ControlPlaneNodeStatus>? more = null)
    {
        var cluster = Cluster.ControlPlane;
        cluster.Status = new()
        {
            Version = cluster.Spec.Version,
            Etcd = new(),
            ProvenGeneration = cluster.Metadata.Generation,
            Conditions = [Waves.SpecValid(cluster.Metadata.Generation)],
        };
        Cluster.Kubernetes.Put(ResourceTypes.ControlPlanes, cluster);
        Cluster.Progress.Waves.Publish(BatchRolloutControllerKind.AddOns, []);
        Cluster.Progress.Waves.Publish(BatchRolloutControllerKind.Manifests, []);
        foreach (var name in new[] { "n1", "n2", "n3" })
        {
            Add(name, role);
            Edit(name, node => more?.Invoke(node.Status!));
        }

        await PutPoolAsync(pool);
    }

    private Task PassAsync(int seconds)
    {
        Advance(seconds);
        return SettleAsync();
    }

    private Task PutPoolAsync(string spec)
    {
        var pool = new NodePool
        {
            Metadata = new() { Name = "pool" },
            Spec = MachineSpecs.Pool(spec),
        };
        Cluster.Kubernetes.Put(ResourceTypes.NodePools, pool);
        return SettleAsync();
    }
}
