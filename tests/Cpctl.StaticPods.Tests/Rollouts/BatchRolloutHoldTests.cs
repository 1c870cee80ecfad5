using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.StaticPods.Rollouts;
using Cpctl.TestSupport;

namespace Cpctl.StaticPods.Tests.Rollouts;

[Trait("Category", "Unit")]
public sealed class BatchRolloutHoldTests
{
    [Theory]
    [InlineData("proven", ConditionReasons.AsExpected, false)]
    [InlineData("refused", ConditionReasons.AsExpected, true)]
    [InlineData("unchecked", ConditionReasons.AsExpected, true)]
    [InlineData("unchecked", ConditionReasons.OperatorSilent, false)]
    public void HoldsAgents_SpecIsNotAccepted_UnlessNoOperatorCanCheckIt(string state, string reason, bool holds)
    {
        var cluster = Waves.Cluster(state);
        cluster.Status!.Conditions = [.. cluster.Status.Conditions, new Condition { Type = ConditionTypes.Degraded, Reason = reason }];

        Assert.Equal(holds, BatchRolloutHold.HoldsAgents(cluster));
    }
}
