namespace Cpctl.EndToEnd.Tests.Rollouts;

/// <summary>
/// A node falls back from other kinds of bad revisions. One node is enough, because the operator stops a rollout alike for all kinds, as
/// <see cref="BadRevisionTests"/> shows on three.
/// </summary>
[Collection(SingleNodeCluster.Collection)]
[Trait("Category", "Soak")]
public sealed class BadRevisionSoakTests(SharedCluster cluster)
{
    [Theory]
    [InlineData("image")]
    [InlineData("admission")]
    [InlineData("scheduler")]
    [InlineData("kubelet")]
    public Task BadRevision_OfEachKind_IsGivenUpAndCorrected(string name) => new BadRevisionScenario(cluster).RunAsync(name);
}
