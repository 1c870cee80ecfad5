namespace Cpctl.EndToEnd.Tests.Rollouts;

/// <summary>Rolls out bad revisions of the components and kinds that <see cref="BadRevisionTests"/> does not cover.</summary>
[Collection(SharedCluster.Collection)]
[Trait("Category", "Soak")]
public sealed class BadRevisionSoakTests(SharedCluster cluster)
{
    [Theory]
    [InlineData("image")]
    [InlineData("admission")]
    [InlineData("scheduler")]
    [InlineData("kubelet")]
    public Task BadRevision_OnTheFirstNode_GoesNoFurther(string name) => new BadRevisionScenario(cluster).RunAsync(name);
}
