using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.Api.Contract.Text;

namespace Cpctl.Cluster.Status;

internal static class RolloutsCompleteRule
{
    private const string Type = ConditionTypes.RolloutsComplete;

    /// <param name="lines">The value of status.rollouts.</param>
    /// <param name="generation">The current generation of the spec.</param>
    /// <param name="isHeld">Whether an upgrade waits for its rehearsal (a test on a copy of the data) or for an approval.</param>
    public static ConditionResult Decide(IReadOnlyList<BatchRolloutSummary>? lines, long? generation, bool isHeld = false)
    {
        if (lines is null)
            return new(Type, ConditionStatus.Unknown, ConditionReasons.Starting, "the operator has not checked them yet");

        // Ignore failed manifests: ManifestsApplied reports them, and they must not fail a script that waits for the control plane.
        lines = [.. lines.Where(line => line is not { Name: BatchRolloutSummary.Manifests, Phase: BatchRolloutSummary.Failed })];

        // A failed pool rollout gets its own reason, PoolNotApplied, because the NodePoolsApplied condition already reports that failure.
        return Of(ConditionReasons.ChangeFailed, line =>
            line.Phase == BatchRolloutSummary.Failed && !line.Name.StartsWith(BatchRolloutSummary.PoolPrefix, StringComparison.Ordinal)
        )
            ?? Of(ConditionReasons.PoolNotApplied, line => line.Phase == BatchRolloutSummary.Failed)
            ?? Of(ConditionReasons.Paused, line => line.Phase == BatchRolloutSummary.Paused)
            ?? Held(Of(ConditionReasons.RollingOut, line => line.Phase != BatchRolloutSummary.Complete))
            ?? (
                lines.Any(line => line.ObservedGeneration != generation)
                    ? ConditionResult.False(
                        Type,
                        ConditionReasons.RollingOut,
                        "the operator has not checked them against the present spec yet"
                    )
                    : ConditionResult.True(Type, ConditionReasons.AsExpected, "workers, pools, kube-proxy and DNS have their settings")
            );

        ConditionResult? Held(ConditionResult? waiting) =>
            isHeld && waiting is not null
                ? ConditionResult.False(Type, ConditionReasons.RollingOut, "kubelets and add-ons wait for a held upgrade: see Progressing")
                : waiting;

        ConditionResult? Of(string reason, Func<BatchRolloutSummary, bool> concerns) =>
            lines.Any(concerns)
                ? ConditionResult.False(
                    Type,
                    reason,
                    NameList.Of(lines.Where(concerns).Select(line => $"{line.Name}: {line.Message}"), "; ")
                )
                : null;
    }
}
