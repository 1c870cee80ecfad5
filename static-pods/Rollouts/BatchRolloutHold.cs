using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;

namespace Cpctl.StaticPods.Rollouts;

/// <summary>Decides whether an invalid spec or a pause stops all batched rollouts (<see cref="BatchRolloutPlanner"/>). Pure.</summary>
public static class BatchRolloutHold
{
    internal static BatchRolloutStep Pause { get; } = new BatchRolloutStep.RolloutPaused("the rollout is paused");

    /// <summary>The step that holds back a rollout of the ControlPlane's settings; null if the spec is valid and not paused.</summary>
    public static BatchRolloutStep? OfSpec(ControlPlane controlPlane) =>
        Judgement(controlPlane) switch
        {
            ConditionStatus.True => OfPause(controlPlane),
            ConditionStatus.False => new BatchRolloutStep.RolloutWaiting("the spec is invalid"),
            _ => new BatchRolloutStep.RolloutWaiting("the operator has not checked the spec yet"),
        };

    /// <summary>
    /// The step that holds back a rollout while the user has paused rollouts; otherwise null. Rollouts that do not depend on the
    /// ControlPlane's spec check only this, and not whether the spec is valid, because their change may be what makes it valid.
    /// </summary>
    public static BatchRolloutStep? OfPause(ControlPlane controlPlane) => PauseAnnotation.IsRolloutPaused(controlPlane) ? Pause : null;

    /// <summary>The status of the condition SpecValid; null unless it describes the current spec.</summary>
    public static string? Judgement(ControlPlane controlPlane) =>
        SpecValid(controlPlane) is { } condition && condition.ObservedGeneration == controlPlane.Metadata.Generation
            ? condition.Status
            : null;

    /// <summary>
    /// Whether the spec has changed since the operator last validated it. The operator normally catches up within a second.
    /// </summary>
    public static bool IsBeingValidated(ControlPlane controlPlane) =>
        SpecValid(controlPlane) is not null && Judgement(controlPlane) is null;

    /// <summary>
    /// Whether agents must not apply settings directly from the spec, because the spec is invalid or not validated yet. While no operator
    /// runs, agents do apply an unvalidated spec: it may name the registry mirror that is needed to pull the operator's image.
    /// </summary>
    public static bool HoldsAgents(ControlPlane controlPlane) =>
        Judgement(controlPlane) == ConditionStatus.False
        || (IsBeingValidated(controlPlane) && controlPlane.Status!.Conditions.All(one => one.Reason != ConditionReasons.OperatorSilent));

    /// <summary>
    /// The parts of the ControlPlane that batched rollouts depend on, so that other updates of its status trigger no reconcile.
    /// </summary>
    public static object? Inputs(ControlPlane? controlPlane) =>
        controlPlane is null
            ? null
            : (
                controlPlane.Metadata.Generation,
                string.Join('\n', controlPlane.Metadata.Annotations?.AsEnumerable() ?? []),
                Judgement(controlPlane),
                controlPlane.Status?.Version,
                controlPlane.Status?.ProvenGeneration,
                controlPlane.Status?.LatestRevision,
                controlPlane.Status?.CpctlImage
            );

    private static Condition? SpecValid(ControlPlane controlPlane) =>
        controlPlane.Status?.Conditions.FirstOrDefault(condition => condition.Type == ConditionTypes.SpecValid);
}
