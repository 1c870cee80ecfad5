using Cpctl.StaticPods.Rollouts;

namespace Cpctl.StaticPods.Tests.Rollouts;

/// <summary>
/// Each node as "name given/runs", "off" when the machine is, "down" when only its kubelet is, "failed" when its agent went back; the pool
/// wants the settings "new".
/// </summary>
[Trait("Category", "Unit")]
public sealed class BatchRolloutPlannerTests
{
    [Theory]
    [InlineData("the first one goes alone", 3, "w1 old/old; w2 old/old; w3 old/old", "Assign w1")]
    [InlineData("nobody follows while it changes", 3, "w1 new/-; w2 old/old; w3 old/old", "RolloutWaiting")]
    [InlineData(
        "nobody follows while it runs with the settings but is not Ready",
        3,
        "w1 new/new off; w2 old/old; w3 old/old",
        "RolloutWaiting"
    )]
    [InlineData("the others follow together", 2, "w1 new/new; w2 old/old; w3 old/old; w4 old/old", "Assign w2, w3")]
    [InlineData("those that have just joined follow together", 1, "w1 new/new; w2 -/- joined; w3 -/- joined; w4 -/-", "Assign w2, w3")]
    [InlineData("but one of them goes first", 1, "cp1 new/new; w2 -/- joined; w3 -/- joined", "Assign w2")]
    [InlineData("and only for their first settings", 1, "w1 new/new; w2 old/old joined; w3 old/old joined", "Assign w2")]
    [InlineData("and after a drain that has begun", 1, "w1 new/new; w2 -/- joined; w3 old/old cordoned", "Assign w3")]
    [InlineData("and not after a failure", 1, "w1 new/new; w2 new/- failed joined; w3 -/- joined", "RolloutFailed")]
    [InlineData("one place is free", 2, "w1 new/new; w2 new/-; w3 old/old; w4 old/old", "Assign w3")]
    [InlineData("one by one by default", 1, "w1 new/new; w2 new/-; w3 old/old", "RolloutWaiting")]
    [InlineData("one that is not Ready takes a place", 1, "w1 new/new; w2 new/new off; w3 old/old", "RolloutWaiting")]
    [InlineData("one that was off before delays only itself", 1, "w1 old/old off; w2 old/old", "Assign w2")]
    [InlineData("only the one that is off is left", 1, "w1 old/old off; w2 new/new", "RolloutWaiting")]
    [InlineData("a kubelet that stopped working with its settings gets the corrected ones", 1, "w1 old/old down; w2 new/new", "Assign w1")]
    [InlineData("but after the others, for it may have another reason", 1, "w1 old/old down; w2 old/old", "Assign w2")]
    [InlineData("a failure stops the pool", 3, "w1 new/old failed; w2 old/old", "RolloutFailed")]
    [InlineData(
        "a failure with settings that the pool no longer has is corrected on the same node",
        3,
        "w1 bad/old failed; w2 old/old",
        "Assign w1"
    )]
    [InlineData(
        "nodes that are busy with something else are no reason to skip the first one",
        3,
        "w1 old/-; w2 old/-; w3 old/-",
        "Assign w1"
    )]
    [InlineData("an old failure of a node that is not on its way is no reason to stop", 1, "w1 old/old failed; w2 new/new", "Assign w1")]
    [InlineData(
        "the control plane goes first, and its rollout takes it one by one",
        1,
        "cp1 old/old; cp2 old/old; w1 old/old",
        "Assign cp1, cp2"
    )]
    [InlineData("the first worker goes alone after the control plane, too", 3, "cp1 new/new; w1 old/old; w2 old/old", "Assign w1")]
    [InlineData("workers wait for the control plane", 1, "cp1 new/new; cp2 new/-; w1 old/old", "RolloutWaiting")]
    [InlineData(
        "a control-plane node that is off does not hold workers up once another one runs with the settings",
        1,
        "cp1 new/new; cp2 new/old off; w1 old/old",
        "Assign w1"
    )]
    [InlineData("the first control-plane node is not back yet", 1, "cp1 new/- off; cp2 new/old; w1 old/old", "RolloutWaiting")]
    [InlineData("a node that another wave changes takes a place", 1, "w1 new/new; w2 old/old occupied; w3 old/old", "RolloutWaiting")]
    [InlineData("and is not given a second change", 2, "w1 new/new; w2 old/old occupied; w3 old/old", "Assign w3")]
    [InlineData("a skipped node neither takes a place nor begins", 1, "w1 new/- skipped; w2 old/old skipped; w3 old/old", "Assign w3")]
    [InlineData("a failure stops the pool while its node is off", 1, "w1 new/old failed off; w2 old/old", "RolloutFailed")]
    [InlineData("a correction does not wait for a failed node that is off", 1, "w1 bad/old failed off; w2 old/old", "Assign w2")]
    [InlineData("all have them", 1, "cp1 new/new; w1 new/new off", "RolloutComplete")]
    [InlineData("an empty pool", 1, "", "RolloutComplete")]
    public void Next_Pool_IsTheRightStep(string why, int maxUnavailable, string nodes, string expected) =>
        Assert.True(expected == Text(Next(maxUnavailable, nodes)), $"{why}: {Text(Next(maxUnavailable, nodes))}");

    [Theory]
    [InlineData("w1 old/old; w2 new/new", "RolloutPaused")]
    [InlineData("w1 bad/old; w2 old/old", "RolloutPaused")]
    [InlineData("w1 new/new", "RolloutComplete")]
    public void Next_Paused_StartsOnNoFurtherNode(string nodes, string expected) =>
        Assert.Equal(expected, Text(Next(1, nodes, isPaused: true)));

    [Fact]
    public void Next_Failure_IsToldWithItsReason() =>
        Assert.Equal("w1 went back to its previous settings: it starts no pod", Next(1, "w1 new/old failed; w2 old/old").Reason);

    private static BatchRolloutStep Next(int maxUnavailable, string nodes, bool isPaused = false) =>
        BatchRolloutPlanner.Next(
            "new",
            maxUnavailable,
            isPaused ? new BatchRolloutStep.RolloutPaused("paused") : null,
            [.. nodes.Split("; ", StringSplitOptions.RemoveEmptyEntries).Select(Node)]
        );

    private static BatchRolloutNode Node(string text)
    {
        var parts = text.Split(' ', '/');
        return new(
            parts[0],
            parts[0].StartsWith("cp", StringComparison.Ordinal),
            parts[1] == "-" ? null : parts[1],
            parts[2] == "-" ? null : parts[2],
            !parts.Contains("off") && !parts.Contains("down"),
            !parts.Contains("off"),
            parts.Contains("failed") ? "it starts no pod" : null
        )
        {
            IsCordoned = parts.Contains("cordoned"),
            IsNew = parts.Contains("joined"),
            IsOccupied = parts.Contains("occupied"),
            IsSkipped = parts.Contains("skipped"),
        };
    }

    private static string Text(BatchRolloutStep step) =>
        step is BatchRolloutStep.Assign give ? $"Assign {string.Join(", ", give.Nodes)}" : step.GetType().Name;
}
