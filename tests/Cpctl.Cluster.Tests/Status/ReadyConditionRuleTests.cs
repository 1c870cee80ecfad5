using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.Cluster.Status;

namespace Cpctl.Cluster.Tests.Status;

/// <summary>What kubectl wait and GitOps tools make of a change.</summary>
[Trait("Category", "Unit")]
public sealed class ReadyConditionRuleTests
{
    [Theory]
    [InlineData("True", "True", ConditionReasons.AsExpected, "True AsExpected", "False AsExpected")]
    [InlineData("True", "True", ConditionReasons.RollingOut, "False RollingOut", "False AsExpected")]
    [InlineData("True", "True", ConditionReasons.RevisionPending, "False RevisionPending", "False AsExpected")]
    [InlineData("True", "True", ConditionReasons.RevisionFailed, "False RevisionFailed", "True RevisionFailed")]
    [InlineData("True", "False", ConditionReasons.SpecInvalid, "False Invalid", "True Invalid")]
    [InlineData("False", "True", ConditionReasons.AsExpected, "False NoApiServerReady", "False AsExpected")]
    public void Decide_AChange_IsReadyOrStalledOrNeither(string available, string spec, string progress, string ready, string stalled)
    {
        var verdicts = ReadyConditionRule.Decide(
            Result(ConditionTypes.Available, available, ConditionReasons.NoApiServerReady),
            Result(ConditionTypes.SpecValid, spec, ConditionReasons.Invalid),
            new ConditionResult(ConditionTypes.Progressing, ConditionStatus.False, progress, "")
        );

        Assert.Equal(
            [$"Ready {ready}", $"Stalled {stalled}"],
            verdicts.Select(verdict => $"{verdict.Type} {verdict.Status} {verdict.Reason}")
        );
    }

    private static ConditionResult Result(string type, string status, string reasonIfFalse) =>
        new(type, status, status == "True" ? ConditionReasons.AsExpected : reasonIfFalse, "");
}
