using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.Cluster.Spares;

namespace Cpctl.Cluster.Tests.Spares;

[Trait("Category", "Unit")]
public sealed class RoleChangePlannerTests
{
    [Theory]
    [InlineData("cp1 cp2 cp3 s1", 3, "nothing")]
    [InlineData("cp1 cp2 cp3:lost s1", 0, "nothing")]
    [InlineData("cp1 cp2 cp3:lost s1", 3, "demote cp3 spares Lost")]
    [InlineData("cp1 cp2 cp3:away s1", 3, "wait cp3 is replaced when it has been lost for 10m")]
    [InlineData("cp1 cp2 cp3:silent s1", 3, "nothing")]
    [InlineData("cp1 cp2 cp3:down s1", 3, "nothing")]
    [InlineData("cp1 cp2 cp3:lost:nomember s1", 3, "demote cp3 spares Lost")]
    [InlineData("cp1 cp2:lost cp3:lost s1 s2 s3", 3, "wait no role changes while etcd has no quorum")]
    [InlineData("cp1 cp2 cp3:lost s1 w1:lost w2:lost w3:lost", 3, "wait no role changes by itself while most nodes look lost")]
    [InlineData("cp1 cp2 cp3:lost s1 w1:lost:demote:norole w2:lost:demote:norole w3:lost", 3, "demote cp3 spares Lost")]
    [InlineData("cp1 cp2 cp3:lost w1", 3, "wait cp3 is lost, and NodePool spares has no healthy spare")]
    [InlineData("cp1:lost:endpoint cp2 cp3 s1", 3, "wait cp1 is lost, but the cluster's endpoint is its address")]
    [InlineData("cp1 cp2 cp3 cp4:lost", 3, "demote cp4 spares Lost")]
    [InlineData("cp1 cp2 cp3 cp4:lost:leave cp5:lost s1 s2", 5, "wait cp4 is leaving etcd")]
    [InlineData("cp1 cp2 cp3 cp4:lost cp5:promote:nomember", 5, "demote cp4 spares Lost")]
    [InlineData("cp1 cp2 cp3:lost s1", 4, "wait spec.controlPlane.replicas: 4 is even")]
    public void Next_LostNode_IsReplacedOnlyUnderEveryGuard(string nodes, int replicas, string expected) =>
        Expect(nodes, replicas, expected);

    [Theory]
    [InlineData("s1 s2", "promote s1")]
    [InlineData("s1:zone=a s2:zone=c", "promote s2")]
    [InlineData("s1 s2:zone=c", "promote s2")]
    [InlineData("s1:zone=a", "promote s1")]
    [InlineData("s1:cordoned s2:unready s3:reboot s4:failed s5:norole s6:leave s7:lost s8:demote:norole s9:zone=a", "promote s9")]
    [InlineData("w1", "wait the control plane has 2 of 3 nodes, and NodePool spares has no healthy spare")]
    [InlineData("s1:promote s2", "wait s1 is being promoted")]
    public void Next_PlaceIsFree_PromotesAHealthySpareOfAnUnusedZone(string spares, string expected) =>
        Expect($"cp1:zone=a cp2:zone=b {spares}", 3, expected);

    [Theory]
    [InlineData("cp1 s1", 3, "wait the control plane has 1 of 3 nodes, and grows when there are two spares")]
    [InlineData("cp1 s1 s2", 3, "promote s1")]
    [InlineData("cp1 cp2:promote:learner s1", 3, "wait cp2 is being promoted")]
    [InlineData("cp1 cp2 cp3:down s1 s2", 5, "wait the number of control-plane nodes changes when cp3 is a healthy voter")]
    [InlineData("cp1 cp2 cp3", 1, "demote cp3 spares")]
    [InlineData("cp1 cp2:pooled cp3", 1, "demote cp2 spares")]
    [InlineData("cp1 cp2:endpoint", 1, "demote cp1 spares")]
    [InlineData("cp1:zone=a cp2:zone=a cp3:zone=b cp4:zone=c:pooled", 3, "demote cp2 spares")]
    [InlineData("cp1 cp2 cp3:down", 1, "wait the number of control-plane nodes changes when cp3 is a healthy voter")]
    [InlineData("cp1 cp2 cp3:replaced cp4", 3, "nothing")]
    public void Next_ReplicasDiffer_ChangesOneNodeAtATime(string nodes, int replicas, string expected) => Expect(nodes, replicas, expected);

    [Theory]
    [InlineData("cp1 cp2 s1:promote:lost", "demote s1  PromotionFailed")]
    [InlineData("cp1 cp2 cp3:promote:learner:lost", "demote cp3  PromotionFailed")]
    [InlineData("cp1 cp2 cp3:promote:nomember:stuck", "demote cp3  PromotionFailed")]
    [InlineData("cp1 cp2 cp3:promote:learner:stuck", "wait cp3 is being promoted")]
    [InlineData("cp1 cp2 cp3:promote:norole:stuck", "demote cp3  PromotionFailed")]
    [InlineData("cp1 cp2 cp3:promote:norole", "wait cp3 is being promoted")]
    [InlineData("cp1 cp2 cp3:promote", "finish cp3")]
    [InlineData("cp1 cp2 cp3:demote", "demote cp3")]
    [InlineData("cp1 cp2:down cp3:demote", "wait cp3 can't be removed")]
    [InlineData("cp1:demote w1", "wait cp1 is the last voter")]
    [InlineData("cp1 cp2:demote cp3:demote:leave", "wait cp3 is leaving etcd")]
    [InlineData("cp1 w1:demote:norole", "nothing")]
    [InlineData("cp1 w1:demote", "finish w1")]
    public void Next_RoleIsRequested_FinishesOrGivesUp(string nodes, string expected) => Expect(nodes, 0, expected);

    [Theory]
    [InlineData("cp1 cp2 cp3:lost s1", ReplacedNode.Lost, 2, "demote cp3")]
    [InlineData("cp1 cp2 cp3:lost s1", ReplacedNode.Lost, 3, "wait cp3 is lost, but 3 nodes were given up in 24 hours")]
    [InlineData("cp1 cp2 s1", ReplacedNode.Lost, 3, "promote s1")]
    [InlineData("cp1 cp2 s1 s2", ReplacedNode.Lost, 1, "promote s2")]
    [InlineData("cp1 cp2 s1", ReplacedNode.PromotionFailed, 1, "wait the control plane has 2 of 3 nodes, and NodePool")]
    [InlineData("cp1 cp2 s2", ReplacedNode.PromotionFailed, 3, "wait the control plane has 2 of 3 nodes, but 3 promotions failed")]
    public void Next_NodesWereGivenUpToday_StopsAtTheLimit(string nodes, string reason, int count, string expected)
    {
        var earlier = Enumerable.Repeat(
            new ReplacedNode
            {
                Name = "s1",
                Reason = reason,
                At = SpareCase.Now,
            },
            count
        );
        Expect(SpareCase.Of(nodes) with { Replaced = [.. earlier] }, expected);
    }

    [Theory]
    [InlineData(AgentPhases.Applying, "wait cp3 first finishes revision 2")]
    [InlineData(AgentPhases.Waiting, "demote cp3")]
    public void Next_CanaryIsToBeDemoted_WaitsOnlyForATrialThatEnds(string phase, string expected)
    {
        var state = SpareCase.Of("cp1 cp2 cp3:demote", replicas: 0);
        var canary = state.Nodes[^1];
        canary.Spec.TargetRevision = 2;
        canary.Status = canary.Status! with { Phase = phase, LastGoodRevision = 1, HighestRevision = 2 };

        Expect(state, expected);
    }

    [Fact]
    public void Next_DemotedNodeIsANameOfTheApiServer_SaysWhatToRemove()
    {
        var state = SpareCase.Of("cp1 w1", replicas: 0);
        state.Cluster.Spec.CertSANs = ["10.0.0.1", "10.0.0.2"];

        Assert.EndsWith("until you remove 10.0.0.2 from spec.certSANs", Text(RoleChangePlanner.Next(state)), StringComparison.Ordinal);
    }

    [Fact]
    public void Observe_EtcdElectsALeader_KeepsCounting()
    {
        var (timers, lost) = (new NodeLossTimers(), SpareCase.Of("cp1 cp2 cp3:lost s1"));
        timers.Observe(lost with { Now = SpareCase.Now.AddMinutes(-5) });
        timers.Observe(lost with { Now = SpareCase.Now.AddSeconds(-4) });
        timers.Observe(SpareCase.Of("cp1 cp2:down cp3:lost s1") with { Now = SpareCase.Now.AddSeconds(-2) });

        Assert.Equal(TimeSpan.FromSeconds(330), timers.Observe(lost).LostFor["cp3"]);
    }

    [Fact]
    public void Observe_NodeBootsLastAfterAnOutage_IsLostOnlySinceTheQuorumReturned()
    {
        var (timers, back) = (new NodeLossTimers(), SpareCase.Of("cp1 cp2 cp3:lost s1"));
        Assert.Contains("cp3", timers.Observe(back with { Now = SpareCase.Now.AddMinutes(-9) }).LostFor);
        Assert.Empty(timers.Observe(SpareCase.Of("cp1 cp2:lost cp3:lost s1")).LostFor);

        Assert.Equal(TimeSpan.FromSeconds(30), timers.Observe(back).LostFor["cp3"]);
        Assert.Equal(TimeSpan.FromSeconds(40), timers.Observe(back with { Now = SpareCase.Now.AddSeconds(10) }).LostFor["cp3"]);
        Assert.Equal(TimeSpan.Zero, timers.Observe(SpareCase.Of("cp1 cp2 cp3:down s1")).LostFor["cp3"]);
    }

    [Theory]
    [InlineData("cp1 cp2 w1", 0, null)]
    [InlineData("cp1 cp2 w1:cordoned", 0, "its Node is cordoned")]
    [InlineData("cp1 cp2 w1:lost", 0, "its agent does not report")]
    [InlineData("cp1 cp2 w1:demote", 0, "it is being demoted")]
    [InlineData("cp1 cp2 cp3:down w1", 0, "etcd accepts no new member while cp3 is down")]
    [InlineData("cp1 cp2 cp3 w1", 3, "spec.controlPlane.replicas is 3, so the operator would demote a node at once")]
    [InlineData("cp1 cp2 cp3:lost", 0, null)]
    [InlineData("cp1", 0, "it is the last control-plane node")]
    [InlineData("cp1 cp2:endpoint", 0, "the cluster's endpoint 10.0.0.2:6443 is its address")]
    [InlineData("cp1 cp2:down cp3", 0, "only 1 of the other 2 etcd members are healthy: without cp3 the cluster would lose its quorum")]
    public void Request_ForTheLastNode_IsRefusedWithItsReason(string nodes, int replicas, string? why)
    {
        var state = SpareCase.Of(nodes, replicas);
        var node = state.Nodes[^1];
        var error = Record.Exception(() =>
            node.Spec.Role == NodeRoles.Worker ? RoleChangeValidator.ToPromote(node, state) : RoleChangeValidator.ToDemote(node, state)
        );
        Assert.Equal(why, ((CpctlException?)error)?.Why);
    }

    private static void Expect(string nodes, int replicas, string expected) => Expect(SpareCase.Of(nodes, replicas), expected);

    private static void Expect(RoleChangePlannerInputs state, string expected) =>
        Assert.StartsWith(expected, Text(RoleChangePlanner.Next(state)), StringComparison.Ordinal);

    private static string Text(RoleChangeStep step) =>
        step switch
        {
            RoleChangeStep.Wait wait => $"wait {wait.Reason}",
            RoleChangeStep.Promote promote => $"promote {promote.Node.Metadata.Name}",
            RoleChangeStep.Demote demote => $"demote {demote.Node.Metadata.Name} {demote.Pool} {demote.Fault}",
            RoleChangeStep.CompleteRoleChange finish => $"finish {finish.Node.Metadata.Name}",
            _ => "nothing",
        };
}
