using Cpctl.Agent.Planning;
using Cpctl.Agent.State;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Etcd.Membership;
using static Cpctl.Agent.Tests.Planning.Observations;

namespace Cpctl.Agent.Tests.Planning;

[Trait("Category", "Unit")]
public sealed class RestartStepsTests
{
    [Theory]
    [InlineData(ComponentNames.Etcd, true)]
    [InlineData(ComponentNames.Scheduler, false)]
    public void Next_AskedOnTheOnlyNode_RestartsTheComponentAndDrainsEtcdAlone(string component, bool drains)
    {
        var step = Assert.IsType<ApplyStep.Restart>(ApplyStepPlanner.Next(Settled with { RestartNext = component }));
        Assert.Equal((component, drains), (step.Component, step.Drains));
    }

    [Fact]
    public void Next_NodeIsOnItsWayToARevision_ComesFirst()
    {
        var busy = Settled with { LastGood = 1, RestartNext = ComponentNames.Scheduler };
        Assert.IsNotType<ApplyStep.Restart>(ApplyStepPlanner.Next(busy));
    }

    [Fact]
    public void Next_EtcdAndTheGateIsShut_Waits()
    {
        var etcd = Settled.Etcd with { Gate = GateDecision.Refuse("cp2 is unhealthy") };
        var step = ApplyStepPlanner.Next(Settled with { RestartNext = ComponentNames.Etcd, Etcd = etcd });
        Assert.Contains("cp2 is unhealthy", Assert.IsType<ApplyStep.Wait>(step).Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void Next_EtcdLeads_MovesLeadershipFirst()
    {
        var etcd = Settled.Etcd with { IsLeader = true, HasOtherVoters = true };
        Assert.IsType<ApplyStep.MoveLeadership>(ApplyStepPlanner.Next(Settled with { RestartNext = ComponentNames.Etcd, Etcd = etcd }));
    }

    [Fact]
    public void Follow_ARequest_GoesThroughItOnceAndTheAgentComesLast()
    {
        var progress = RestartProgress.Follow(null, new RestartRequest { Id = "1" }, "1")!;
        Assert.Equal((ComponentNames.Etcd, ComponentNames.Agent), (progress.Next, progress.Remaining[^1]));
        foreach (var component in progress.Remaining)
        {
            Assert.Null(progress.DoneId);
            progress = progress.Without(component);
        }

        Assert.Equal("1", progress.DoneId);
        Assert.Same(progress, RestartProgress.Follow(progress, new RestartRequest { Id = "1" }, "1"));
        Assert.Equal(
            [ComponentNames.Etcd],
            RestartProgress.Follow(progress, new RestartRequest { Id = "2", Components = [ComponentNames.Etcd] }, "2")!.Remaining
        );
    }
}
