using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.Api.Contract.Text;
using Cpctl.StaticPods.NodeObjects;
using Cpctl.StaticPods.Revisions;

namespace Cpctl.StaticPods.Rollouts;

/// <summary>Builds the rollout report from the operator's and the agents' statuses. Pure.</summary>
public static class RolloutReportBuilder
{
    /// <param name="nodes">The control-plane nodes.</param>
    /// <param name="clock">
    /// This machine's time. It may be wrong, so it is used only if the status has no renewal time from an operator.
    /// </param>
    public static RolloutReport Of(ControlPlane controlPlane, IReadOnlyList<ControlPlaneNode> nodes, DateTimeOffset clock)
    {
        var status = controlPlane.Status;
        var now = status?.RenewedAt ?? clock;
        var progressing = status?.Conditions.FirstOrDefault(condition => condition.Type == ConditionTypes.Progressing);
        var spec = status?.Conditions.FirstOrDefault(condition => condition.Type == ConditionTypes.SpecValid);
        var (phase, reason) =
            PendingGeneration(controlPlane) is { } generation ? (RolloutPhase.Pending, WhyPending(generation, progressing))
            : spec?.Status == ConditionStatus.False ? (RolloutPhase.Failed, $"the spec gets no revision: {spec.Message}")
            : (PhaseOf(progressing), progressing?.Message ?? "no operator has reported yet");
        var latest = status?.LatestRevision;
        var isSpecInvalid = phase == RolloutPhase.Failed && spec?.Status == ConditionStatus.False;

        // Check that the pause still holds: `cpctl rollout resume` does not change the generation, so the condition can be stale.
        if (phase == RolloutPhase.Paused && !IsHeld(controlPlane, now))
            (phase, reason) = (RolloutPhase.RollingOut, "the rollout is no longer paused");

        // Report an upgrade that needs approval as failed. Recheck, as the condition can be stale after an approval or a new rehearsal.
        var isRehearsed = phase == RolloutPhase.RollingOut && progressing?.Reason == ConditionReasons.ApprovalNeeded;
        if (isRehearsed && RehearsalHold.Of(controlPlane, controlPlane.Spec.BinaryVersion, nodes, "", now)?.Reason == progressing!.Reason)
            phase = RolloutPhase.Failed;

        if (
            phase == RolloutPhase.Complete
            && nodes.FirstOrDefault(node =>
                node.Status?.CurrentRevision is { } current && (current != latest || node.Spec.TargetRevision != latest)
            )
                is { } other
        )
        {
            (phase, reason) = (RolloutPhase.RollingOut, $"{other.Metadata.Name} does not run revision {latest}");
        }

        // Use the condition: after a cpctl downgrade, the older operator removes it, but leaves a stale status.rollouts in place.
        var waves = status?.Conditions.FirstOrDefault(condition => condition.Type == ConditionTypes.RolloutsComplete);
        if (phase == RolloutPhase.Complete && waves is { Status: not ConditionStatus.True })
            (phase, reason) = (PhaseOfWaves(waves, controlPlane), waves.Message ?? "");

        if (phase is RolloutPhase.Pending or RolloutPhase.RollingOut && LeaderFailure(nodes, now) is { } failure)
            reason = $"{reason}; {failure}";

        return new RolloutReport(
            latest,
            phase,
            reason,
            PauseAnnotation.IsRolloutPaused(controlPlane),
            [.. nodes.Select(node => Of(node, latest, isSpecInvalid || isRehearsed ? PhaseOf(progressing) : phase, now))]
        )
        {
            IsSpecInvalid = isSpecInvalid,
            Changes = waves is null ? [] : status?.Rollouts ?? [],
        };
    }

    /// <summary>
    /// The generation of the spec that has been neither turned into a revision nor rejected; null if the status is up to date.
    /// </summary>
    public static long? PendingGeneration(ControlPlane controlPlane) =>
        controlPlane.Status?.ObservedGeneration is { } seen && seen >= (controlPlane.Metadata.Generation ?? 0)
            ? null
            : controlPlane.Metadata.Generation ?? 0;

    /// <summary>Explains a pending generation, without repeating what the operator's message already says.</summary>
    private static string WhyPending(long generation, Condition? progressing)
    {
        var pending = SpecRevisionComparison.Pending(generation);
        return progressing is not { Reason: ConditionReasons.RevisionPending, Message: { } message } ? pending
            : message.StartsWith(pending, StringComparison.Ordinal) ? message
            : $"{pending} ({message})";
    }

    /// <summary>
    /// Describes the oldest error that the leading operator reports, which may explain a stuck rollout; null if there is none.
    /// </summary>
    private static string? LeaderFailure(IEnumerable<ControlPlaneNode> nodes, DateTimeOffset now) =>
        (
            from node in nodes
            where node.Status?.Operator?.Leads == true && AgentLiveness.DiagnosticsOf(node) is not null && !AgentLiveness.IsLate(node, now)
            from failure in node.Status!.Operator!.Failures
            where !failure.IsNotice
            select $"in the operator on {node.Metadata.Name}, {failure.Activity} fails: {failure.Error}"
        ).FirstOrDefault();

    private static bool IsHeld(ControlPlane controlPlane, DateTimeOffset now) =>
        PauseAnnotation.IsRolloutPaused(controlPlane) || AutoUpdateThrottle.ForRollout(controlPlane, done: 0, now) is RolloutStep.Paused;

    private static RolloutPhase PhaseOf(Condition? progressing) =>
        progressing switch
        {
            null or { Status: ConditionStatus.Unknown } or { Reason: ConditionReasons.RevisionPending } => RolloutPhase.Pending,
            { Status: ConditionStatus.True } or { Reason: ConditionReasons.ApprovalNeeded } => RolloutPhase.RollingOut,
            { Reason: ConditionReasons.Paused } => RolloutPhase.Paused,
            { Reason: ConditionReasons.RevisionFailed } => RolloutPhase.Failed,
            _ => RolloutPhase.Complete,
        };

    private static RolloutPhase PhaseOfWaves(Condition waves, ControlPlane controlPlane) =>
        waves.Reason switch
        {
            _ when controlPlane.Status?.Rollouts?.All(line => line.ObservedGeneration == controlPlane.Metadata.Generation) != true =>
                RolloutPhase.Pending,
            ConditionReasons.ChangeFailed or ConditionReasons.PoolNotApplied => RolloutPhase.Failed,
            ConditionReasons.Paused when PauseAnnotation.IsRolloutPaused(controlPlane) => RolloutPhase.Paused,
            _ => RolloutPhase.RollingOut,
        };

    private static NodeRolloutStatus Of(ControlPlaneNode node, long? latest, RolloutPhase phase, DateTimeOffset now)
    {
        var status = node.Status ?? new ControlPlaneNodeStatus();
        var (state, why) = StateOf(node, status, latest, phase, now);
        return new NodeRolloutStatus(
            node.Metadata.Name ?? "",
            state,
            status.CurrentRevision,
            node.Spec.TargetRevision,
            status.FailedRevision,
            why
        );
    }

    private static (string State, string? Why) StateOf(
        ControlPlaneNode node,
        ControlPlaneNodeStatus status,
        long? latest,
        RolloutPhase phase,
        DateTimeOffset now
    )
    {
        var target = node.Spec.TargetRevision;
        if (status.FailedRevision is { } failed && failed == target)
            return ("failed", status.FailureReason ?? "no reason was given");

        if (status.LastHeartbeat is { } heartbeat && AgentLiveness.IsSilent(node, now))
            return ("silent", $"its agent has not reported since {ReadableTime.Seconds(heartbeat)}");

        var failure = AgentLiveness.DiagnosticsOf(node)?.Failures is [{ IsNotice: false } oldest, ..]
            ? $"{oldest.Activity} fails: {oldest.Error}"
            : null;
        if (status.CurrentRevision is null)
            return ("joining", failure ?? Busy(status) ?? "its agent has not committed a revision yet");

        if (status.CurrentRevision != target)
            return ("applying", failure ?? Busy(status) ?? status.Phase);

        return target == latest
            ? ("done", failure)
            : (
                "waiting",
                phase switch
                {
                    RolloutPhase.Paused => "the rollout is paused",
                    RolloutPhase.Failed => $"revision {latest} failed elsewhere",
                    _ => failure ?? "waits until the other nodes are done",
                }
            );
    }

    // Report the kubelet first, because no other component can become ready without it.
    private static string? Busy(ControlPlaneNodeStatus status) =>
        (
            status.Components.FirstOrDefault(component => !component.Ready && component.Name == ComponentNames.Kubelet)
            ?? status.Components.FirstOrDefault(component => !component.Ready)
        )
            is { } component
            ? $"{component.Name}: {component.Message ?? "not ready"}"
        : status.Components.FirstOrDefault(component => component.Message is { Length: > 0 }) is { } waiting
            ? $"{waiting.Name}: {waiting.Message}"
        : null;
}
