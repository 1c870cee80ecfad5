using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;

namespace Cpctl.Cluster.Status;

/// <summary>
/// Derives the kstatus conditions Ready and Stalled, which GitOps tools and <c>kubectl wait</c> read. Problems unrelated to the last spec
/// change are left out: a GitOps tool would otherwise hold back everything that it deploys after the ControlPlane.
/// </summary>
internal static class ReadyConditionRule
{
    /// <param name="spec">The SpecValid condition.</param>
    public static IEnumerable<ConditionResult> Decide(ConditionResult available, ConditionResult spec, ConditionResult progressing)
    {
        var waitsForAPerson =
            !spec.IsTrue ? spec
            : progressing.Reason is ConditionReasons.RevisionFailed or ConditionReasons.ApprovalNeeded ? progressing
            : null;
        var obstacle = !available.IsTrue
            ? available
            : waitsForAPerson ?? (progressing.Reason == ConditionReasons.AsExpected ? null : progressing);
        yield return obstacle is null
            ? ConditionResult.True(ConditionTypes.Ready, ConditionReasons.AsExpected, progressing.Message)
            : new ConditionResult(
                ConditionTypes.Ready,
                obstacle.Status == ConditionStatus.Unknown ? ConditionStatus.Unknown : ConditionStatus.False,
                obstacle.Reason,
                obstacle.Message
            );
        yield return waitsForAPerson is null
            ? ConditionResult.False(ConditionTypes.Stalled, ConditionReasons.AsExpected, "no change waits for a correction")
            : ConditionResult.True(ConditionTypes.Stalled, waitsForAPerson.Reason, waitsForAPerson.Message);
    }
}
