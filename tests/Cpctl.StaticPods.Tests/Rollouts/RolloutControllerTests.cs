using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.StaticPods.NodeObjects;
using Cpctl.StaticPods.Rollouts;
using Cpctl.TestSupport;

namespace Cpctl.StaticPods.Tests.Rollouts;

[Trait("Category", "Unit")]
public class RolloutControllerTests
{
    private readonly FakeCluster _cluster = new(TestSpecs.Spec());

    [Fact]
    public async Task Reconcile_NewRevision_TellsOneNodeAndThenWaits()
    {
        await TwoRevisionsAsync();
        _cluster.PutNode("cp1", target: 1, runs: 1);
        _cluster.PutNode("cp2", target: 1, runs: 1);

        await _cluster.ReconcileRolloutAsync();
        await _cluster.ReconcileRolloutAsync();

        Assert.Equal((2, 1), (_cluster.Node("cp1").Spec.TargetRevision, _cluster.Node("cp2").Spec.TargetRevision));
        Assert.Equal("2026-01-01T12:00:00Z", _cluster.Node("cp1").Metadata.Annotations!["cpctl.dev/target-set-at"]);
        Assert.Contains("cp1", Assert.IsType<RolloutStep.Wait>(_cluster.Progress.Step).Reason, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(AgentPhases.Applying, 2, true)]
    [InlineData(AgentPhases.Applying, 1, false)]
    [InlineData(AgentPhases.Verifying, 2, true)]
    [InlineData(AgentPhases.Ready, 2, false)]
    public void Read_HeartbeatLooksOlderThanTheTarget_ThePhaseTellsWhetherTheNodeBegan(string phase, long highest, bool hasBegun)
    {
        var node = new ControlPlaneNode
        {
            Metadata = new ObjectMeta
            {
                Name = "cp1",
                Annotations = new Dictionary<string, string>(StringComparer.Ordinal)
                {
                    [RolloutNodeList.TargetSetAt] = "2026-01-01T12:00:00Z",
                },
            },
            Spec = new ControlPlaneNodeSpec { Role = NodeRoles.ControlPlane, TargetRevision = 2 },
            Status = new ControlPlaneNodeStatus
            {
                Phase = phase,
                HighestRevision = highest,
                LastHeartbeat = DateTimeOffset.UnixEpoch,
            },
        };

        Assert.Equal(hasBegun, RolloutNodeList.Read([node], new ControlPlane(), DateTimeOffset.UnixEpoch.AddYears(56))[0].SawTarget);
    }

    [Fact]
    public async Task Reconcile_NodeCommitted_TellsTheNext()
    {
        await TwoRevisionsAsync();
        _cluster.PutNode("cp1", target: 2, runs: 2);
        _cluster.PutNode("cp2", target: 1, runs: 1);

        await _cluster.ReconcileRolloutAsync();

        Assert.Equal(2, _cluster.Node("cp2").Spec.TargetRevision);
    }

    [Fact]
    public async Task Reconcile_EtcdChanges_AsksTheMembers()
    {
        await _cluster.ReconcileRevisionsAsync();
        var spec = TestSpecs.Spec();
        spec.Etcd = spec.Etcd with { SnapshotCount = 5000 };
        await _cluster.ReviseAsync(spec);
        foreach (var node in new[] { "cp1", "cp2", "cp3" })
            _cluster.PutNode(node, target: 1, runs: 1);

        _cluster.Etcd = Rollout.Members(true, true, false);
        await _cluster.ReconcileRolloutAsync();

        // The unhealthy member's node is the only one that may restart.
        Assert.Equal([1L, 1L, 2L], new[] { "cp1", "cp2", "cp3" }.Select(node => _cluster.Node(node).Spec.TargetRevision));
    }

    [Theory]
    [InlineData(33, 34, true)]
    [InlineData(34, 33, true)]
    [InlineData(34, 34, false)]
    [InlineData(null, null, false)]
    public void RestartsEtcd_KubeletOfAnotherMinorVersion_Does(int? before, int? after, bool restarts)
    {
        _cluster.PutNode("cp1", target: 1, runs: 1);
        var state = new RolloutPlannerInputs
        {
            Nodes = RolloutNodeList.Read([_cluster.Node("cp1")], _cluster.ControlPlane, _cluster.Time.GetUtcNow()),
            Latest = 2,
            EtcdHashes = new Dictionary<long, string> { [1] = "same", [2] = "same" },
            KubeletMinor = (number, _) => number == 1 ? before : after,
        };

        Assert.Equal(restarts, state.RestartsEtcd(state.Nodes[0]));
    }

    [Fact]
    public async Task Reconcile_SilentAgent_IsPassedOver()
    {
        await TwoRevisionsAsync();
        _cluster.PutNode("cp1", target: 1, runs: 1);
        _cluster.Time.Advance(TimeSpan.FromMinutes(2));
        _cluster.PutNode("cp2", target: 1, runs: 1);

        await _cluster.ReconcileRolloutAsync();

        Assert.Equal((1, 2), (_cluster.Node("cp1").Spec.TargetRevision, _cluster.Node("cp2").Spec.TargetRevision));
    }

    [Fact]
    public async Task Reconcile_Worker_IsNeverTold()
    {
        await TwoRevisionsAsync();
        _cluster.PutNode("cp1", target: 2, runs: 2);
        _cluster.PutNode("w1", target: 0, role: NodeRoles.Worker);

        await _cluster.ReconcileRolloutAsync();

        Assert.Equal(0, _cluster.Node("w1").Spec.TargetRevision);
        Assert.IsType<RolloutStep.Settled>(_cluster.Progress.Step);
    }

    [Fact]
    public async Task Reconcile_TwoAreAskedToRestartEtcdAtOnce_OneIsHandedOutUntilItIsDone()
    {
        await _cluster.ReconcileRevisionsAsync();
        string[] names = ["cp1", "cp2", "cp3"];
        foreach (var name in names)
        {
            _cluster.PutNode(name, target: 1, runs: 1);
            if (name != "cp3")
                _cluster.EditNode(name, node => node.Spec.Restart = new RestartRequest { Id = "5", Components = ["etcd"] });
        }

        _cluster.Etcd = Rollout.Members(true, true, true);
        await _cluster.ReconcileRolloutAsync();
        await _cluster.ReconcileRolloutAsync();
        Assert.Equal(["5", null, null], names.Select(name => _cluster.Node(name).Spec.AllowedRestart));

        var gate = _cluster.ControlPlane.Status!.Gate!;
        Assert.Equal(("cp1", "Restart"), (gate.Holder!.Node, gate.Holder.Operation));
        Assert.Equal(("cp2", "cp1 holds the grant for a requested restart"), (Assert.Single(gate.Waiting).Node, gate.Waiting[0].WaitsFor));

        _cluster.EditNode("cp1", node => node.Status!.Restarted = "5");
        await _cluster.ReconcileRolloutAsync();
        Assert.Equal(["5", "5", null], names.Select(name => _cluster.Node(name).Spec.AllowedRestart));
    }

    [Fact]
    public async Task Reconcile_GrantCannotBeWritten_TellsNoNode()
    {
        await TwoRevisionsAsync();
        _cluster.PutNode("cp1", target: 1, runs: 1);
        (_cluster.Etcd, _cluster.Gate.RefusesWrites) = (Rollout.Members(true), true);

        await _cluster.ReconcileRolloutAsync();

        Assert.Equal(1, _cluster.Node("cp1").Spec.TargetRevision);
        Assert.Contains("the grant can't be written", _cluster.Progress.Step!.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Reconcile_CommandHoldsAndReleasesTheGrant_StatusFollows()
    {
        await _cluster.ReconcileRevisionsAsync();
        _cluster.PutNode("cp1", target: 1, runs: 1);
        _cluster.Etcd = Rollout.Members(true);

        _cluster.Gate.Grant(new("cp1", "Defragmentation", "command"));
        await _cluster.ReconcileRolloutAsync();
        Assert.Equal("a defragmentation", _cluster.ControlPlane.Status!.Gate!.Holder!.Reason);

        _cluster.Gate.Record = new();
        await _cluster.ReconcileRolloutAsync();
        Assert.Null(_cluster.ControlPlane.Status!.Gate);
    }

    private async Task TwoRevisionsAsync()
    {
        await _cluster.ReconcileRevisionsAsync();
        await _cluster.ReviseAsync(StatusSteps.Changed("2h"));
    }
}
