using Cpctl.Api.Contract.Status;
using Cpctl.Etcd.Membership;
using Cpctl.StaticPods.Rollouts;

namespace Cpctl.Cluster.Events;

/// <summary>Derives Events from changes of the operator's rollout decision. Events for steps on a node come from its agent.</summary>
internal static class RolloutEventBuilder
{
    /// <param name="before">The previous decision; null for the first one after this operator became leader.</param>
    /// <param name="after">The current decision.</param>
    public static IEnumerable<EventContent> Of(RolloutStep? before, RolloutStep after)
    {
        if (before is RolloutStep.Paused && after is not RolloutStep.Paused)
            yield return EventContent.Normal(EventReasons.RolloutResumed, "the rollout is no longer paused");

        var progress = after switch
        {
            RolloutStep.SetNodeTargetRevision => EventContent.Normal(EventReasons.NodeTold, after.Reason),
            RolloutStep.Paused { RehearsalReason: not null } => EventContent.Warning(EventReasons.UpgradeHeld, after.Reason),
            RolloutStep.Paused => EventContent.Normal(EventReasons.RolloutPaused, after.Reason),
            RolloutStep.Stopped => EventContent.Warning(EventReasons.RolloutStopped, after.Reason),
            RolloutStep.Wait { Refusal: not DisruptionBlocker.None } => EventContent.Normal(EventReasons.GateWaits, after.Reason),

            // A newly elected operator that finds every node up to date emits no Event for a completed rollout.
            RolloutStep.Settled when before is not (null or RolloutStep.Settled) => EventContent.Normal(
                EventReasons.RolloutComplete,
                after.Reason
            ),
            _ => null,
        };
        if (progress is not null)
            yield return progress;
    }
}
