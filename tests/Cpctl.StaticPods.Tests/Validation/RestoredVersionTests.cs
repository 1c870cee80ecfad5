using Cpctl.StaticPods.Validation;

namespace Cpctl.StaticPods.Tests.Validation;

[Trait("Category", "Unit")]
public sealed class RestoredVersionTests
{
    [Theory]
    [InlineData("12/v1.33.4", 12, "v1.33.4")]
    [InlineData("12/v1.33.4", 13, "v1.34.3")]
    [InlineData("12/old", 12, "v1.34.3")]
    [InlineData(null, 12, "v1.34.3")]
    public void Baseline_LowersOnlyRevisionsFromBeforeTheRestore(string? annotation, long revision, string expected) =>
        Assert.Equal(expected, RestoredVersion.Baseline(annotation, revision, new() { Version = "v1.34.3" }).Version);
}
