using Cpctl.Api.Contract.Status;
using Cpctl.StaticPods.Versions;

namespace Cpctl.Cluster.Status;

/// <summary>Decides the Upgradeable condition: whether a version change may be requested now.</summary>
internal static class UpgradeableConditionRule
{
    /// <param name="version">spec.version.</param>
    /// <param name="spec">The SpecValid condition.</param>
    public static ConditionResult Decide(string version, ConditionResult spec, ConditionResult degraded, ConditionResult progressing)
    {
        if (!spec.IsTrue)
            return No(ConditionReasons.SpecInvalid, "the current spec is invalid");

        // Degraded blocks upgrades, unless only workers fail: among many workers one nearly always fails, and their reports are untrusted.
        if (degraded.IsTrue && degraded.Reason != ConditionReasons.WorkerFailing)
            return No(degraded.Reason, $"there is a problem: {degraded.Message}");

        return progressing.Reason == ConditionReasons.AsExpected
            ? ConditionResult.True(
                ConditionTypes.Upgradeable,
                ConditionReasons.AsExpected,
                $"every node is healthy and runs the latest revision{(NewReleaseWarnings.After(version) is { } next ? $"; {next}" : "")}"
            )
            : No(progressing.Reason, $"the last change has not reached every node yet: {progressing.Message}");
    }

    private static ConditionResult No(string reason, string message) => ConditionResult.False(ConditionTypes.Upgradeable, reason, message);
}
