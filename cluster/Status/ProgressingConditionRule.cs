using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.StaticPods.Rollouts;

namespace Cpctl.Cluster.Status;

/// <summary>
/// Decides the Progressing condition from the rollout controller's last step. The step is reported only if it is still consistent with the
/// spec, revisions and nodes, which may have changed since it was chosen.
/// </summary>
internal static class ProgressingConditionRule
{
    public static ConditionResult Decide(StatusInputs inputs) =>
        inputs switch
        {
            { Step: null } => new(
                ConditionTypes.Progressing,
                ConditionStatus.Unknown,
                ConditionReasons.Starting,
                "the operator has just started to lead"
            ),
            { RevisionMismatch: { } why }
                when inputs.ControlPlane.Status?.Upgrade?.Trial is { Phase: TrialPhases.RollingOut, KnownProblems: null } trial =>
                ConditionResult.True(
                    ConditionTypes.Progressing,
                    ConditionReasons.RevisionPending,
                    $"{why}: the trial of {UpgradeStatusFormatter.OfTrial(trial)}"
                ),
            { RevisionMismatch: { } why } => ConditionResult.True(ConditionTypes.Progressing, ConditionReasons.RevisionPending, why),
            { Step: { RehearsalReason: { } reason } held } => new(
                ConditionTypes.Progressing,
                held is RolloutStep.Wait ? ConditionStatus.True : ConditionStatus.False,
                reason,
                held.Reason
            ),
            { Step: RolloutStep.Settled } when Behind(inputs) is { Length: > 0 } names => RollingOut(inputs, $"{names} would be next"),
            { Step: RolloutStep.Settled, Problems.Count: > 0 } => ConditionResult.False(
                ConditionTypes.Progressing,
                ConditionReasons.SpecInvalid,
                $"the current spec is invalid and gets no revision; every node runs revision {inputs.Latest}"
            ),
            { Step: RolloutStep.Settled, Move: { } move } => ConditionResult.True(
                ConditionTypes.Progressing,
                ConditionReasons.EndpointPending,
                move.Text
            ),
            { Step: RolloutStep.Settled } => ConditionResult.False(
                ConditionTypes.Progressing,
                ConditionReasons.AsExpected,
                $"every node runs revision {inputs.Latest}"
            ),
            { Step: RolloutStep.Paused paused } when paused.IsByUpdate || PauseAnnotation.IsRolloutPaused(inputs.ControlPlane) =>
                ConditionResult.False(ConditionTypes.Progressing, ConditionReasons.Paused, paused.Reason),
            { Step: RolloutStep.Paused } => RollingOut(inputs, "the rollout is no longer paused"),
            { Step: RolloutStep.Stopped stopped } when stopped.Revision >= inputs.Latest => ConditionResult.False(
                ConditionTypes.Progressing,
                ConditionReasons.RevisionFailed,
                stopped.Reason
            ),
            { Step: RolloutStep.Stopped } => RollingOut(inputs, $"revision {inputs.Latest} replaces the one that failed"),
            { Step: var step } => RollingOut(inputs, step.Reason),
        };

    private static ConditionResult RollingOut(StatusInputs inputs, string reason) =>
        ConditionResult.True(
            ConditionTypes.Progressing,
            ConditionReasons.RollingOut,
            $"{Count(inputs)}; {reason}{(inputs.Move is { } move ? $"; {move.Text}" : "")}"
        );

    /// <summary>
    /// Names the nodes that do not yet run the latest revision successfully. Nodes that are still joining are left out, even if they never
    /// get ready, because rollouts do not include them.
    /// </summary>
    private static string Behind(StatusInputs inputs) =>
        string.Join(
            ", ",
            inputs.Rollout.Where(node => !node.IsNew && !(node.IsCommitted && node.Current == inputs.Latest)).Select(node => node.Name)
        );

    private static string Count(StatusInputs inputs) =>
        $"{inputs.Rollout.Count(node => node.IsCommitted && node.Current == inputs.Latest)} "
        + $"of {inputs.Rollout.Count} nodes run revision {inputs.Latest}";
}
