using System.Net;
using System.Text;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.Machines.Configuration;
using Cpctl.Machines.Pools;
using Cpctl.Pki.Sealing;
using Cpctl.StaticPods.NodeObjects;
using Cpctl.StaticPods.Rollouts;
using Cpctl.TestSupport;
using static Cpctl.Api.Contract.Status.MachinePhases;

namespace Cpctl.Machines.Tests.Pools;

/// <summary>The controllers of pools and drains together, with two workers whose agents the tests play.</summary>
[Trait("Category", "Unit")]
public sealed class MachineRolloutTests
{
    private const string Motd = "machine: {files: [{path: /etc/motd, content: a}]}";

    private const string Updates = "machine: {updates: {automatic: All}}";

    private readonly List<string> _workers = [];
    private readonly FakeCluster _cluster = new(TestSpecs.Spec());

    public MachineRolloutTests()
    {
        var status = new ControlPlaneStatus
        {
            Version = "v1.20.2",
            Conditions = [Waves.SpecValid(_cluster.ControlPlane.Metadata.Generation)],
        };
        _cluster.Kubernetes.Put(ResourceTypes.ControlPlanes, _cluster.ControlPlane with { Status = status });
        AddWorker("w1");
        AddWorker("w2");
    }

    private Condition Verdict => _cluster.Kubernetes.Get(ResourceTypes.NodePools, null, "pool").Status!.Conditions[0];

    [Fact]
    public async Task Machine_ThatFails_StopsThePoolUntilItIsTriedAgain_AndKubeletsWaitForMachines()
    {
        const string spec = $"{Motd}\nmaxUnavailable: 2";
        await PutPoolAsync(spec);
        var first = Spec("w1").PoolMachine!.Id;

        await ReportAsync("w1", Failed, status => status.Message = "no such unit");
        Assert.Null(Spec("w2").PoolMachine);
        Assert.Equal(PoolConditionReasons.MachineFailed, Verdict.Reason);
        Assert.Contains("no such unit", Verdict.Message, StringComparison.Ordinal);

        await PutPoolAsync($"{spec}\nkubelet: {{extraArgs: {{v: '3'}}}}", retry: "1");
        Assert.NotEqual(first, Spec("w1").PoolMachine!.Id);
        Assert.Null(Spec("w2").PoolMachine);

        await ReportAsync("w1", Applied);
        Assert.Equal(Spec("w1").PoolMachine, Spec("w2").PoolMachine);
        Assert.Null(Spec("w1").PoolKubelet);

        await ReportAsync("w2", Applied);
        Assert.NotNull(Spec("w1").PoolKubelet);
    }

    [Fact]
    public async Task Machine_ThatNeedsAReboot_IsDrainedWithinItsBudget_AndUncordonedWhenItIsBack()
    {
        _cluster.Kubernetes.Put(ResourceTypes.Pods, TestPods.Pod("guarded", "ReplicaSet", "Running"));
        _cluster.Kubernetes.Refuse = (_, path) =>
            path.Contains("/eviction", StringComparison.Ordinal)
                ? new KubernetesApiException(
                    HttpStatusCode.TooManyRequests,
                    "TooManyRequests",
                    "Cannot evict pod as it would violate the pod's disruption budget."
                )
                : null;
        await PutPoolAsync($"{Motd}\ndrain: {{timeout: 10s}}");

        await ReportAsync("w1", RebootRequired);
        Assert.Equal((true, NodeDrain.Evicting), (IsCordoned("w1"), Spec("w1").Drain!.State));

        _cluster.Time.Advance(TimeSpan.FromSeconds(10));
        await SettleAsync();
        Assert.Equal(PoolConditionReasons.DrainBlocked, Verdict.Reason);
        Assert.Contains("pod default/guarded is held by its PodDisruptionBudget", Verdict.Message, StringComparison.Ordinal);

        await _cluster.Kubernetes.DeleteAsync(ResourceTypes.Pods, "default", "guarded", TestContext.Current.CancellationToken);
        await ReportAsync("w1", Verifying);
        Assert.Equal((true, NodeDrain.Done), (IsCordoned("w1"), Spec("w1").Drain!.State));
        Assert.Null(Spec("w2").PoolMachine);

        await ReportAsync("w1", Applied, status => status.Rebooted = Spec("w1").Reboot!.Id);
        Assert.Equal((false, null, null), (IsCordoned("w1"), Spec("w1").Drain, Spec("w1").Reboot));
        Assert.NotNull(Spec("w2").PoolMachine);
    }

    [Fact]
    public async Task KubeletPackage_IsHandedOutOnlyToADrainedNode_WhichKeepsACordonOfSomebodyElse()
    {
        var node = _cluster.Kubernetes.Get(ResourceTypes.Nodes, null, "w1");
        _cluster.Kubernetes.Put(ResourceTypes.Nodes, node with { Spec = new() { Unschedulable = true } });
        _cluster.Kubernetes.Put(ResourceTypes.Pods, TestPods.Pod("slow", "ReplicaSet", "Running"));

        await PutPoolAsync("kubelet: {source: {type: Package}}\ndrain: {kubeletUpgrades: Always}");
        Assert.Contains(_cluster.Kubernetes.Writes, write => write.Contains("/pods/slow/eviction", StringComparison.Ordinal));
        Assert.Equal((null, false), (Spec("w1").PoolMachine, IsCordoned("w2")));

        await _cluster.Kubernetes.DeleteAsync(ResourceTypes.Pods, "default", "slow", TestContext.Current.CancellationToken);
        await SettleAsync();
        Assert.Equal("1.20.2", MachineConfiguration.Read(Spec("w1").PoolMachine!)!.KubeletPackage);
        Assert.NotNull(Spec("w1").Drain);

        await ReportAsync("w1", Applied);
        Assert.Equal((null, true, true), (Spec("w1").Drain, IsCordoned("w1"), IsCordoned("w2")));
    }

    [Fact]
    public async Task Secret_IsSealedToTheNodeAlone_AgainForANewKey_AndRolledOutWhenItChanges()
    {
        using var key = SealingKey.Create();
        using var next = SealingKey.Create();
        var identity = TestSpecs.Node with { Name = "w1" };
        _cluster.Kubernetes.Put(ResourceTypes.Secrets, MachineSpecs.Secret);
        await PutPoolAsync("machine: {files: [{path: /etc/token, secret: {name: shipper, key: token}}]}");
        var id = Spec("w1").PoolMachine!.Id;

        foreach (var (own, other) in new[] { (key, next), (next, key) })
        {
            await ReportAsync("w1", Applying, status => status.SealingKey = own.PublicKey.Urn);

            var given = Spec("w1").PoolMachine!;
            Assert.Equal(
                MachineSpecs.Password,
                Encoding.UTF8.GetString(MachineConfiguration.Open(given, own, identity)!.Secrets["/etc/token"])
            );
            Assert.Null(MachineConfiguration.Open(given, other, identity));
            Assert.Null(MachineConfiguration.Open(given, own, identity with { Name = "w2" }));
            Assert.Empty(MachineConfiguration.Read(given)!.Secrets);
            Assert.Equal(id, given.Id);
            // As the schema has it.
            Assert.All([given.Configuration, given.Secrets], text => Assert.Matches(@"^\{.*\}\z", text));
        }

        _cluster.Kubernetes.Put(ResourceTypes.Secrets, MachineSpecs.Secret);
        await SettleAsync();
        Assert.NotEqual(id, Spec("w1").PoolMachine!.Id);
    }

    [Fact]
    public async Task Machine_ThatDrifts_IsReported_AndGivesItsConfigurationBackWhenItLeavesThePool()
    {
        await PutPoolAsync(Motd);
        await ReportAsync("w1", Applied);

        await ReportAsync("w2", Applied, status => status.Drift = ["/etc/motd is missing"]);
        Assert.Equal((PoolConditionReasons.Drifted, "on w2, /etc/motd is missing"), (Verdict.Reason, Verdict.Message));

        _cluster.EditNode("w2", node => node.Spec.Pool = null);
        await SettleAsync();
        Assert.Equal((PoolConditionReasons.AsExpected, AssignedMachineConfig.NoneId), (Verdict.Reason, Spec("w2").PoolMachine!.Id));
    }

    [Fact]
    public async Task Updates_OnFourNodes_AreInstalledDrainedOnOneAndThenInBatches()
    {
        AddWorker("w3");
        AddWorker("w4");
        await PutPoolWithPendingUpdatesAsync($"{Updates}\nmaxUnavailable: 2");
        Assert.Equal(["w1"], Updating());
        Assert.Equal((PoolConditionReasons.RollingOut, "w1 is drained for updates"), (Verdict.Reason, Verdict.Message));

        await ReportAsync("w1", Applied);
        Assert.Equal(["w2", "w3"], Updating());
        Assert.False(IsCordoned("w1"));

        await ReportAsync("w2", RebootRequired);
        Assert.NotNull(Spec("w2").Reboot);
        await ReportAsync("w3", Applied);
        Assert.Equal(["w2"], Updating());

        await ReportAsync("w2", Applied);
        await ReportAsync("w4", Applied);
        Assert.Equal((PoolConditionReasons.AsExpected, false), (Verdict.Reason, IsCordoned("w4")));
    }

    [Fact]
    public async Task Updates_OtherPackagesThanThoseProved_GoToOneNodeFirstAgain()
    {
        AddWorker("w3");
        await PutPoolWithPendingUpdatesAsync($"{Updates}\nmaxUnavailable: 2");
        await ReportPendingAsync("w2", "later");
        await ReportPendingAsync("w3", "later");

        await ReportAsync("w1", Applied);

        Assert.Equal(["w2"], Updating());
    }

    [Fact]
    public async Task Updates_ThatFail_StopThePoolAndKeepTheNodeCordonedUntilItsRetrySucceeds()
    {
        await PutPoolWithPendingUpdatesAsync(Updates);

        await ReportAsync("w1", Failed, status => status.Updates = new() { Failure = "containerd.service does not start" });
        Assert.Equal((PoolConditionReasons.UpdateFailed, true), (Verdict.Reason, IsCordoned("w1")));
        Assert.StartsWith("the update of w1 failed: containerd.service does not start", Verdict.Message, StringComparison.Ordinal);

        await PutPoolAsync(Updates, retry: "1");
        await ReportAsync("w1", Applied, status => status.Updates = new() { Failure = "the same" });
        await ReportPendingAsync("w2");
        Assert.Empty(Updating());
        await ReportAsync("w1", Applied, status => status.Updates = new()
            {
                Id = "none",
                Pending = 0,
                Failure = "the same",
            });
        Assert.Equal(["w1"], Updating());

        await ReportAsync("w1", Applied);
        Assert.Equal(["w2"], Updating());
    }

    [Fact]
    public async Task Updates_NodeDoesNotComeBack_StopThePool()
    {
        await PutPoolWithPendingUpdatesAsync($"{Updates}\nmaxUnavailable: 2");
        await ReportAsync("w1", RebootRequired);

        _cluster.Time.Advance(TimeSpan.FromMinutes(7));
        await ReportPendingAsync("w2");

        Assert.Equal((PoolConditionReasons.UpdateFailed, false), (Verdict.Reason, IsCordoned("w2")));
        Assert.StartsWith("w1 has not come back", Verdict.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("fails")]
    [InlineData("dies")]
    public async Task Updates_FirstNodeIsRemovedAfterItsFailure_StayStoppedUntilARetry(string fate)
    {
        await PutPoolWithPendingUpdatesAsync(Updates);
        await ReportAsync("w1", fate == "fails" ? Failed : RebootRequired);
        _cluster.Time.Advance(TimeSpan.FromMinutes(2));
        await ReportPendingAsync("w2");

        await _cluster.Kubernetes.DeleteAsync(ResourceTypes.ControlPlaneNodes, null, "w1", TestContext.Current.CancellationToken);
        _workers.Remove("w1");
        await ReportPendingAsync("w2", id: "later");

        Assert.Equal((PoolConditionReasons.UpdateFailed, false), (Verdict.Reason, IsCordoned("w2")));
        Assert.Contains("failed on w1", Verdict.Message, StringComparison.Ordinal);

        await PutPoolAsync(Updates, retry: "1");
        await ReportPendingAsync("w2");
        Assert.Equal(["w2"], Updating());
    }

    [Fact]
    public async Task Updates_OutsideTheirWindow_WaitUntilItOpens()
    {
        var opens = _cluster.Time.GetUtcNow().AddHours(2);
        await PutPoolWithPendingUpdatesAsync(
            $"machine: {{updates: {{automatic: Security, windows: [{{schedule: '{opens.Minute} {opens.Hour} * * *', duration: 1h}}]}}}}"
        );
        Assert.Equal((PoolConditionReasons.AsExpected, false), (Verdict.Reason, IsCordoned("w1")));
        Assert.Contains("updates are pending on w1, w2: the next window opens", Verdict.Message, StringComparison.Ordinal);

        _cluster.Time.Advance(TimeSpan.FromHours(2));
        await ReportPendingAsync("w1");
        Assert.Equal(["w1"], Updating());

        _cluster.Time.Advance(TimeSpan.FromHours(2));
        await ReportPendingAsync("w2");
        await ReportAsync("w1", Applied);
        Assert.Empty(Updating());
    }

    [Theory]
    [InlineData("{automatic: None}", PoolConditionReasons.AsExpected)]
    [InlineData("{automatic: All, windows: [{schedule: '0 25 * * *', duration: 1h}]}", PoolConditionReasons.Invalid)]
    public async Task Updates_TurnedOffOrInvalid_BeginOnNoFurtherNode(string updates, string reason)
    {
        await PutPoolWithPendingUpdatesAsync(Updates);

        await PutPoolAsync($"machine: {{updates: {updates}}}");
        await ReportPendingAsync("w1");
        await ReportPendingAsync("w1");
        await ReportPendingAsync("w2");

        Assert.Equal((reason, false, false), (Verdict.Reason, IsCordoned("w1"), IsCordoned("w2")));
    }

    /// <summary>The nodes that were told to install updates and have not finished. Each of them must be drained.</summary>
    private string[] Updating()
    {
        string[] names =
        [
            .. _workers.Where(name =>
                MachineConfiguration.Split(Spec(name).PoolMachine!.Id).Update is not null
                && MachineConfigProgress.IsUnderWay(_cluster.Node(name))
            ),
        ];
        Assert.All(names, name => Assert.Equal((true, NodeDrain.Done), (IsCordoned(name), Spec(name).Drain?.State)));
        return names;
    }

    private async Task PutPoolWithPendingUpdatesAsync(string spec)
    {
        await PutPoolAsync(spec);
        foreach (var name in _workers)
            await ReportPendingAsync(name);
    }

    private Task ReportPendingAsync(string name, string id = "first") =>
        ReportAsync(name, Applied, status => status.Updates = new() { Id = id, Pending = 3 });

    private void AddWorker(string name)
    {
        _workers.Add(name);
        var node = Waves.Worker(name, "pool");
        node.Status!.LastHeartbeat = _cluster.Time.GetUtcNow();
        node.Status.Machine = MachineServiceReport.Untouched.Status;
        _cluster.Kubernetes.Put(ResourceTypes.ControlPlaneNodes, node);
        _cluster.Kubernetes.Put(ResourceTypes.Nodes, Waves.Node(name, "v1.20.1"));
    }

    private ControlPlaneNodeSpec Spec(string name) => _cluster.Node(name).Spec;

    private bool IsCordoned(string name) => _cluster.Kubernetes.Get(ResourceTypes.Nodes, null, name).Spec?.Unschedulable == true;

    private Task PutPoolAsync(string spec, string? retry = null)
    {
        var annotations = retry is null ? null : new Dictionary<string, string> { [PoolMachineConfig.Retry] = retry };
        _cluster.Kubernetes.Put(
            ResourceTypes.NodePools,
            new NodePool
            {
                Metadata = new() { Name = "pool", Annotations = annotations },
                Spec = MachineSpecs.Pool(spec),
            }
        );
        return SettleAsync();
    }

    /// <summary>Reports a phase for the node's assigned machine configuration, as its agent would.</summary>
    private Task ReportAsync(string name, string phase, Action<MachineStatus>? more = null)
    {
        var node = _cluster.Node(name);
        node.Status!.Machine = new() { Id = node.Spec.PoolMachine!.Id, Phase = phase };
        node.Status.LastHeartbeat = _cluster.Time.GetUtcNow();
        more?.Invoke(node.Status.Machine);
        _cluster.Kubernetes.Put(ResourceTypes.ControlPlaneNodes, node);
        return SettleAsync();
    }

    private async Task SettleAsync()
    {
        for (var rounds = 0; ; rounds++)
        {
            var before = _cluster.Kubernetes.Writes.Count;
            await _cluster.ReconcilePoolsAsync();
            await _cluster.ReconcileDrainsAsync();
            if (_cluster.Kubernetes.Writes.Count == before)
                return;
            Assert.True(rounds < 10, string.Join('\n', _cluster.Kubernetes.Writes));
        }
    }
}
