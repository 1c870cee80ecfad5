using Cpctl.Etcd.Membership;
using Cpctl.StaticPods.NodeObjects;
using Cpctl.StaticPods.Rollouts;
using static Cpctl.Api.Contract.Status.DisruptionKinds;
using static Cpctl.TestSupport.Rollout;
using DisruptionKinds = Cpctl.Api.Contract.Status.DisruptionKinds;

namespace Cpctl.StaticPods.Tests.Rollouts;

[Trait("Category", "Unit")]
public sealed class NodeDisruptionPlannerTests
{
    private static readonly DisruptionRequest Rebooting = new("cp1", Reboot, "r");
    private static readonly DisruptionRequest Rolling = new("cp1", DisruptionKinds.Rollout, "2", StopsEtcd: false);

    [Fact]
    public void Next_TwoRequests_ApprovesTheOlderAndListsTheOther()
    {
        var turn = Next(1, null, Asks(1, Restart, "9"), Asks(2, Reboot, "8"), Node(3, 1));

        Assert.Equal(("cp2", "cp2"), (turn.Approved?.Node, turn.Record.Holder?.Claim.Node));
        Assert.Equal("cp2 holds the grant for a reboot", Assert.Single(turn.Record.Waiting).WaitsFor);
    }

    [Fact]
    public void Next_AnotherVoterIsDown_EtcdWaitsAndOtherComponentsRestart()
    {
        var state = State(1, Asks(1, Restart, "1"), Asks(2, Restart, "2", stopsEtcd: false), Node(3, 1));

        var turn = NodeDisruptionPlanner.Next(state with { Gate = FreeGate(true, true, false) });

        Assert.Equal("cp2", turn.Approved?.Node);
        Assert.Contains("cp3 is unhealthy", Assert.Single(turn.Record.Waiting).WaitsFor, StringComparison.Ordinal);
    }

    [Fact]
    public void Next_AnotherNodeIsShuttingDown_WaitsAlthoughEveryMemberAnswers()
    {
        var gate = FreeGate(true, true, true) with { Facts = DisruptionApiInputs.None with { ShuttingDown = ["cp3"] } };

        var turn = NodeDisruptionPlanner.Next(State(1, Asks(1, Restart, "1"), Node(2, 1), Node(3, 1)) with { Gate = gate });

        Assert.Equal((null, "cp3 is shutting down"), (turn.Approved, Assert.Single(turn.Record.Waiting).WaitsFor));
    }

    [Theory]
    [InlineData(Reboot)]
    [InlineData(MachineTrial)]
    [InlineData(Restart)]
    public void Next_EarlierOperatorApprovedWork_AdoptsIt_AndTheRolloutTakesNoNode(string operation)
    {
        var turn = Next(2, null, Asks(1, operation, "r") with { RequestIsAllowed = true, Ready = false }, Node(2, 1), Node(3, 1));

        Assert.Equal(operation, turn.Record.Holder?.Claim.Operation);
        Assert.Equal(DisruptionBlocker.GrantHeld, Assert.IsType<RolloutStep.Wait>(turn.Step).Refusal);
    }

    [Fact]
    public void Next_EarlierOperatorBeganARolloutStep_RequestsWait() =>
        Assert.Null(Next(2, null, Node(1, 2, runs: 1), Asks(2, Reboot, "r"), Node(3, 1)).Approved);

    [Fact]
    public void Next_StepIsCommitted_TheNextNodeGetsTheGrantInTheSameTurn()
    {
        var turn = Next(2, Held(Rolling), Node(1, 2), Node(2, 1), Node(3, 1));

        Assert.Equal(("cp2", "cp2"), (Assert.IsType<RolloutStep.SetNodeTargetRevision>(turn.Step).Node, turn.Record.Holder?.Claim.Node));
    }

    [Fact]
    public void Next_NodeFallsBack_KeepsTheGrant_ButANewRevisionReachesIt()
    {
        var failed = Node(1, 2, runs: 1, failed: 2) with { IsFallingBack = true };

        Assert.Null(Next(2, Held(Rolling), failed, Asks(2, Reboot, "r"), Node(3, 1)).Approved);
        Assert.Equal("3", Next(3, Held(Rolling), failed, Node(2, 1), Node(3, 1)).Record.Holder?.Claim.Id);
    }

    /// <summary>The reboot was cancelled, or the node returns to its revision without a failure. Its status shows neither.</summary>
    [Theory]
    [InlineData(Reboot, "r")]
    [InlineData(DisruptionKinds.Rollout, "1 again")]
    public void Next_HolderMayBeAtWorkUnseen_ItsGrantIsLeftToExpire(string operation, string id)
    {
        var held = Held(new("cp1", operation, id));

        var turn = Next(1, held, Node(1, 1), Asks(2, Reboot, "s"), Node(3, 1));

        Assert.Equal((held, null), (turn.Record.Holder, turn.Approved));
    }

    [Fact]
    public void Next_UnreportedReturn_KeepsItsPlaceInTheQueue_AndCanBecomeOverdue()
    {
        var ticket = Held(Rolling with { Id = "1 again" });
        RolloutNode[] nodes = [Node(1, 1), Node(2, 1), Node(3, 1)];

        Assert.Equal([ticket], NextFrom(1, new() { Waiting = [ticket] }, nodes).Record.Waiting);
        Assert.Equal([ticket.Claim], Next(1, ticket with { Held = TimeSpan.FromHours(1) }, nodes).Record.Overdue);
    }

    [Fact]
    public void Next_HolderFellSilentWithItsMemberUp_LosesGrantAndApproval()
    {
        var silent = Asks(1, Reboot, "r") with { RequestIsAllowed = true, Reachable = false };

        var turn = Next(1, Held(Rebooting), silent, Asks(2, Reboot, "s"), Node(3, 1));

        Assert.Equal(("cp1", "cp2"), (turn.Withdrawn, turn.Approved?.Node));
        Assert.Null(Next(1, Held(Rebooting) with { IsConfirmed = true }, silent, Asks(2, Reboot, "s"), Node(3, 1)).Approved);
    }

    [Fact]
    public void Next_HolderCannotObserveItsNode_ReleasesItsGrant()
    {
        var blind = Node(1, 2, runs: 1) with { IsObserved = false };

        Assert.Equal("cp2", Next(2, Held(Rolling), blind, Asks(2, Reboot, "r"), Node(3, 1)).Approved?.Node);
    }

    [Fact]
    public void Next_HolderHasLeft_ReleasesItsGrant() =>
        Assert.Equal("cp2", Next(1, Held(Rebooting), Asks(2, Reboot, "s"), Node(3, 1)).Approved?.Node);

    [Fact]
    public void Next_HolderIsOverdue_GivesWayAndIsNotAdoptedAgain()
    {
        RolloutNode[] nodes = [Asks(1, Reboot, "r") with { RequestIsAllowed = true }, Node(2, 1), Node(3, 1)];
        var queued = Next(2, Held(Rebooting), nodes).Record;
        var late = queued.Holder! with { Held = TimeSpan.FromHours(1), Age = DisruptionQueueEntry.RenewalInterval };

        var overdue = NextFrom(2, queued with { Holder = late }, nodes).Record;

        Assert.Equal(late, overdue.Holder);
        Assert.IsType<RolloutStep.SetNodeTargetRevision>(NextFrom(2, overdue with { Holder = null }, nodes).Step);
    }

    [Theory]
    [InlineData(DisruptionKinds.Rollout, Repair, true, false)]
    [InlineData(DisruptionKinds.Rollout, Defragmentation, true, true)]
    [InlineData(Reboot, Repair, true, true)]
    [InlineData(Reboot, DisruptionKinds.Rollout, false, false)]
    public void Next_OtherWorkWaits_RenewsUnlessThatIsMoreUrgent(string holder, string waiter, bool isUp, bool renews)
    {
        var first = holder == Reboot ? Asks(1, Reboot, "r") with { RequestIsAllowed = true } : Node(1, 2, runs: 1);
        var waiting = DisruptionQueueEntry.Of(new("cp3", waiter, "x"), default) with { IsQueued = true, WaitsFor = "its turn" };
        var record = new DisruptionGateState { Holder = Held(holder == Reboot ? Rebooting : Rolling), Waiting = [waiting] };

        var turn = NodeDisruptionPlanner.Next(
            State(2, first, Node(2, 1), Node(3, 1)) with
            {
                Gate = FreeGate(true, true, isUp) with { Record = record },
            }
        );

        Assert.Equal(renews, turn.Record.Holder!.Renewals == 1);
    }

    [Fact]
    public void Next_RestartWaitsOnABrokenNode_GivesWayToItsRevision_AndContinuesAfterIt()
    {
        var broken = Asks(2, Restart, "r") with { RequestIsAllowed = true, Ready = false };
        RolloutNode[] nodes = [Node(1, 1), broken, Node(3, 1)];
        var held = Held(broken.Request!);
        var queued = Next(2, held, nodes).Record;

        Assert.Equal(held, NextFrom(2, queued with { Holder = held }, nodes).Record.Holder);

        var expired = NextFrom(2, queued with { Holder = null }, nodes);
        Assert.Equal("cp2", Assert.IsType<RolloutStep.SetNodeTargetRevision>(expired.Step).Node);

        nodes[1] = Node(2, 2) with { Request = broken.Request, RequestIsAllowed = true };
        Assert.Equal(broken.Request, NextFrom(2, expired.Record, nodes).Record.Holder?.Claim);
    }

    [Theory]
    [InlineData(Reboot)]
    [InlineData(MachineTrial)]
    public void Next_HolderCannotBeginUntilAMemberIsRepaired_GivesWayToTheRepair(string operation)
    {
        RolloutNode[] nodes = [Asks(1, operation, "r") with { RequestIsAllowed = true }, Node(2, 1), Node(3, 1)];
        var (held, repair) = (Held(nodes[0].Request!), new DisruptionRequest("cp3", Repair, "3"));
        var gate = FreeGate(true, true, true) with
        {
            Record = new() { Holder = held },
            Facts = DisruptionApiInputs.None with { Published = new() { Comparison = new() { Differing = ["cp3"] } } },
        };
        gate = gate with { Record = DisruptionGate.Ask(gate, held.Claim).Record };
        var queued = DisruptionGate.Ask(gate, repair).Record;

        Assert.Equal(held, NextFrom(1, queued, nodes).Record.Holder);

        var expired = NextFrom(1, queued with { Holder = null }, nodes).Record;
        Assert.True(DisruptionGate.Decide(gate with { Record = expired }, repair).IsAllowed);
    }

    [Theory]
    [InlineData(3, false, true)]
    [InlineData(2, false, false)]
    [InlineData(3, true, false)]
    public void Next_NodeStaysUnhealthyAfterItsReboot_GivesWayToItsRevision(int minutes, bool isShuttingDown, bool givesWay)
    {
        var broken = Asks(1, Reboot, "r") with { RequestIsAllowed = true, Ready = false, IsShuttingDown = isShuttingDown };
        RolloutNode[] nodes = [broken, Node(2, 1), Node(3, 1)];
        var held = Held(Rebooting) with { Held = TimeSpan.FromMinutes(minutes) };

        var record = NextFrom(2, Next(2, held, nodes).Record with { Holder = held }, nodes).Record;

        Assert.Equal(givesWay, record.Holder == held);
        Assert.Equal(givesWay, NextFrom(2, record with { Holder = null }, nodes).Step is RolloutStep.SetNodeTargetRevision { Node: "cp1" });
    }

    private static DisruptionQueueEntry Held(DisruptionRequest claim) =>
        DisruptionQueueEntry.Of(claim, default) with
        {
            Age = DisruptionQueueEntry.RenewalInterval,
        };

    private static RolloutNode Asks(int number, string operation, string id, bool stopsEtcd = true) =>
        Node(number, 1) with
        {
            Request = new($"cp{number}", operation, id, stopsEtcd),
        };

    private static DisruptionDecision Next(long latest, DisruptionQueueEntry? holder, params RolloutNode[] nodes) =>
        NextFrom(latest, new() { Holder = holder }, nodes);

    private static DisruptionDecision NextFrom(long latest, DisruptionGateState record, RolloutNode[] nodes) =>
        NodeDisruptionPlanner.Next(
            State(latest, nodes) with
            {
                Gate = FreeGate(true, true, true) with { Record = record },
                LongestHold = TimeSpan.FromMinutes(10),
            }
        );
}
