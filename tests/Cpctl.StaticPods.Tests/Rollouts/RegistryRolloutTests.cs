using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.StaticPods.NodeObjects;
using Cpctl.StaticPods.Rollouts;
using Cpctl.TestSupport;

namespace Cpctl.StaticPods.Tests.Rollouts;

/// <summary>Each word describes one of the nodes w1, w2 and so on. Two may change at a time.</summary>
[Trait("Category", "Unit")]
public sealed class RegistryRolloutTests
{
    private static readonly RegistrySpec[] Wanted = [new() { Host = "registry.example.org" }];

    [Theory]
    [InlineData("proven", "old old old", "rollingOut w1")]
    [InlineData("proven", "new old old old", "rollingOut w2 w3")]
    [InlineData("unproven", "old old", "rollingOut w1")]
    [InlineData("paused", "new old", "paused")]
    [InlineData("refused", "old old", "rollingOut")]
    [InlineData("proven", "old old-pool-failed", "failed")]
    [InlineData("proven", "new old-pool old-pool", "rollingOut w2")]
    [InlineData("proven", "old-blind new-blind old", "rollingOut w3")]
    [InlineData("proven", "old-earlier new", "complete")]
    public void Line_Nodes_NamesThoseWhoseTurnItIs(string state, string nodes, string expected)
    {
        var cluster = Waves.Cluster(state);
        (cluster.Spec.Registries, cluster.Spec.Rollout.MaxUnavailable) = (Wanted, 2);

        var line = RegistryRollout.Line(cluster, [.. nodes.Split(' ').Select(Node)], Waves.Now)!;

        Assert.Equal(expected, string.Join(' ', line.Changing.Prepend(line.Phase)));
    }

    [Theory]
    [InlineData(90, "old-failed-off old old", "w1 went back to its previous settings: no pull")]
    [InlineData(-1, "old-failed old old", "w1 went back to its previous settings: no pull")]
    [InlineData(1, "old-failed-off old old", "w2 changes to the new settings")]
    [InlineData(1, "old-failed-off new new", "w1 is not Ready, and changes when it is")]
    public void Line_FailedNode_IsPassedOverOnlyByARetryAfterItWentOff(int minutesAgo, string nodes, string expected)
    {
        var cluster = Waves.Retried(minutesAgo);
        cluster.Spec.Registries = Wanted;

        Assert.Equal(expected, RegistryRollout.Line(cluster, [.. nodes.Split(' ').Select(Node)], Waves.Now)!.Message);
    }

    [Fact]
    public void Line_SpecHasNoRegistries_ExistsOnlyUntilTheNodesHaveNone()
    {
        Assert.Equal(["w1"], RegistryRollout.Line(Waves.Cluster(), [Node("new", 0), Node("new", 1)], Waves.Now)!.Changing);
        Assert.Null(RegistryRollout.Line(Waves.Cluster(), [Node("old", 0)], Waves.Now));
    }

    [Theory]
    [InlineData(ConditionTypes.RolloutsComplete, ConditionReasons.RollingOut, false)]
    [InlineData(ConditionTypes.RolloutsComplete, ConditionReasons.OperatorSilent, true)]
    [InlineData(ConditionTypes.SpecValid, ConditionReasons.AsExpected, true)]
    [InlineData(null, null, false)]
    public void IsTurnOf_TurnWasForAnEarlierSpec_OnlyIfTheOperatorIsSilentOrGivesNoTurns(string? type, string? reason, bool expected)
    {
        var cluster = Waves.Cluster();
        cluster.Status!.Conditions = type is null ? [] : [new() { Type = type, Reason = reason }];
        cluster.Status.Rollouts = [RegistryRollout.Line(cluster, [Node("new", 0)], Waves.Now)!];
        cluster.Metadata.Generation++;

        Assert.Equal(expected, RegistryRollout.IsTurnOf("w1", cluster));
    }

    private static ControlPlaneNode Node(string text, int index)
    {
        var (node, words) = (Waves.Observed(Waves.Worker($"w{index + 1}")), text.Split('-'));
        node.Spec.PoolRegistries = words.Contains("pool") ? """[{"host":"docker.io"}]""" : null;
        var wanted = RegistryRollout.IdOf(new NodeImageRegistries(Wanted, node.Spec.PoolRegistries).Text);
        node.Status!.RegistriesId = words[0] == "new" ? wanted : RegistryRollout.IdOf("[]");
        if (words.Contains("failed"))
            (node.Status.FailedRegistriesId, node.Status.RegistryProblem) = (wanted, "no pull");
        if (words.Contains("off"))
            node.Status.LastHeartbeat = node.Status.Diagnostics!.ReportedAt = Waves.Now.AddHours(-1);
        if (words.Contains("blind"))
            node.Status.Diagnostics!.ObservedAt = null;
        if (words.Contains("earlier"))
            node.Status.Diagnostics = null;
        return node;
    }
}
