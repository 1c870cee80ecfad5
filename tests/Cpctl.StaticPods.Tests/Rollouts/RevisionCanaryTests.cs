using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.Pki.Rotation;
using Cpctl.StaticPods.Rendering;
using Cpctl.StaticPods.Rollouts;
using Cpctl.TestSupport;

namespace Cpctl.StaticPods.Tests.Rollouts;

/// <summary>A revision whose first node leaves.</summary>
[Trait("Category", "Unit")]
public sealed class RevisionCanaryTests : CanaryScenario
{
    [Theory]
    [MemberData(nameof(Departures))]
    public async Task Revision_FirstNodeLeavesAfterItsFailure_StaysStoppedAndASuccessorJoinsWithTheOldOne(string fate, string departure)
    {
        // Here a node leaves the rollout by its demotion. It has a pool's settings, so that makes a new revision.
        await BeginRevisionAsync();
        if (fate == "fails")
            Edit("n1", node => node.Status!.FailedRevision = 2);
        else
            Alive.Remove("n1");
        await PassRevisionsAsync(60);

        await LeaveAsync(departure == "moved" ? "replaced" : departure, NodeRoles.ControlPlane);
        await PassRevisionsAsync(1);
        if (departure == "moved")
            Edit("n1", node => (node.Spec.Role, node.Spec.Leave) = (NodeRoles.Worker, null));
        Cluster.PutNode("n4", target: 0);
        await PassRevisionsAsync(600);
        await Cluster.ReconcileStatusAsync();

        Assert.Equal([1, 1, 1], Targets("n2", "n3", "n4"));
        Assert.Matches("failed on n1.*`cpctl rollout retry`", Cluster.Condition(ConditionTypes.Degraded).Message);
        Assert.Equal(departure == "replaced" ? 2 : 3, Cluster.Revisions()[^1].Number);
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
        Assert.IsType<RolloutStep.Stopped>(Cluster.Progress.Step);

        if (remedy == "retry")
            await RetryAsync();
        else if (remedy == "spec")
            Cluster.SetSpec(Cluster.ControlPlane.Spec with { ApiServer = new() { EventTTL = "3h" } });
        else
            Edit("n3", node => node.Spec.PoolKubelet = null);
        await PassRevisionsAsync(1);

        Assert.Equal([Cluster.Revisions()[^1].Number, 1], Targets("n2", "n3"));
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

        Assert.Equal(4, Assert.IsType<RolloutStep.Stopped>(Cluster.Progress.Step).Revision);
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
        Alive.Remove("n1");
        await PassRevisionsAsync(600);

        await BeginRotationAsync(RotationName.FrontProxy);
        Assert.Equal("n1 cannot be reached; revision 3 waits there", Assert.IsType<RolloutStep.Wait>(Cluster.Progress.Step).Reason);
        Assert.Equal([2, 1, 1], Targets("n1", "n2", "n3"));

        Alive.Add("n1");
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
    public async Task Revision_FirstNodeIsDemotedBeforeItsTargetIsSet_GoesOn()
    {
        await BeginRevisionAsync();
        Edit("n1", node => (node.Spec.TargetRevision, node.Spec.Leave) = (1, true));
        await PassRevisionsAsync(1);

        Edit("n1", node => (node.Spec.Role, node.Spec.Leave) = (NodeRoles.Worker, null));
        await PassRevisionsAsync(60);

        Assert.Equal([3, 1], Targets("n2", "n3"));
    }

    [Fact]
    public async Task Revision_FailedNodeLeavesAfterAllOthersHaveCommitted_HoldsNoLaterOne()
    {
        await BeginRevisionAsync();
        foreach (var name in Alive.Where(one => one != "n1"))
            Edit(name, node => (node.Spec.TargetRevision, node.Status!.CurrentRevision, node.Status.LastGoodRevision) = (2, 2, 2));
        Edit("n1", node => node.Status!.FailedRevision = 2);
        await PassRevisionsAsync(60);

        await LeaveAsync("deleted", NodeRoles.ControlPlane);
        await PassRevisionsAsync(1);

        Assert.Equal([3, 2], Targets("n2", "n3"));
    }

    private long[] Targets(params string[] names) => [.. names.Select(name => Cluster.Node(name).Spec.TargetRevision)];

    private async Task BeginRevisionAsync()
    {
        var settings = PoolKubelet.Write(new() { Configuration = new JsonObject { ["maxPods"] = 50 } });
        foreach (var name in new[] { "n1", "n2", "n3" })
        {
            Cluster.PutNode(name, target: 0);
            Edit(name, node => node.Spec.PoolKubelet = settings);
            Alive.Add(name);
        }

        await Cluster.ReconcileRevisionsAsync();
        foreach (var name in Alive)
            Edit(name, node => (node.Spec.TargetRevision, node.Status!.CurrentRevision, node.Status.LastGoodRevision) = (1, 1, 1));
        Cluster.SetSpec(Cluster.ControlPlane.Spec with { ApiServer = new() { EventTTL = "2h" } });
        await PassRevisionsAsync(1);
        Assert.Equal([2, 1, 1], Targets("n1", "n2", "n3"));
    }

    private Task BeginRotationAsync(string key)
    {
        var ring = new KeyRingStatus
        {
            Name = key,
            Active = "a",
            Next = "b",
        };
        Cluster.EditControlPlane(cluster => cluster.Status!.Keys = new() { Generation = 1, Lines = [ring] });
        return PassRevisionsAsync(1);
    }

    private async Task PassRevisionsAsync(int seconds)
    {
        Advance(seconds);
        await Cluster.ReconcileRevisionsAsync();
        for (var round = 0; round < 3; round++)
            await Cluster.ReconcileRolloutAsync();
    }
}
