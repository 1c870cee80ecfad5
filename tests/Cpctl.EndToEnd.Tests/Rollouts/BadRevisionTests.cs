namespace Cpctl.EndToEnd.Tests.Rollouts;

/// <summary>
/// Rolls out a bad revision whose component fails at its first start. <see cref="BadRevisionSoakTests"/> has the other kinds.
/// </summary>
[Collection(SharedCluster.Collection)]
[Trait("Category", "Nodes")]
[Trait("Category", "Full")]
public sealed class BadRevisionTests(SharedCluster cluster)
{
    [Fact]
    public Task BadFlag_OnTheFirstNode_GoesNoFurther() => new BadRevisionScenario(cluster).RunAsync("flag");
}
