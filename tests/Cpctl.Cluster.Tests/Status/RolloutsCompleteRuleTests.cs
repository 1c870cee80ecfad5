using Cpctl.Api.Contract.Resources;
using Cpctl.Cluster.Status;

namespace Cpctl.Cluster.Tests.Status;

[Trait("Category", "Unit")]
public sealed class RolloutsCompleteRuleTests
{
    [Theory]
    [InlineData(BatchRolloutSummary.RollingOut, true, true)]
    [InlineData(BatchRolloutSummary.RollingOut, false, false)]
    [InlineData(BatchRolloutSummary.Failed, true, false)]
    [InlineData(BatchRolloutSummary.Complete, true, false)]
    public void Decide_HeldUpgrade_ExplainsOnlyAWait(string phase, bool isHeld, bool namesTheHold)
    {
        var result = RolloutsCompleteRule.Decide(
            [
                new()
                {
                    Name = "dns",
                    Phase = phase,
                    ObservedGeneration = 1,
                },
            ],
            1,
            isHeld
        );

        Assert.Equal(namesTheHold, result.Message.Contains("held upgrade", StringComparison.Ordinal));
    }
}
