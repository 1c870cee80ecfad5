using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;

namespace Cpctl.Cluster.Events;

/// <summary>
/// Derives Events from condition transitions. It skips the condition Progressing, which the rollout's Events cover, and Upgradeable, which
/// only summarizes the other conditions.
/// </summary>
internal static class ConditionEventBuilder
{
    public static IEnumerable<EventContent> Of(IReadOnlyList<Condition> before, IReadOnlyList<Condition> after) =>
        from condition in after
        let previous = before.FirstOrDefault(other => other.Type == condition.Type)
        where previous is not null && previous.Status != condition.Status && previous.Status != ConditionStatus.Unknown
        let progress = Of(condition)
        where progress is not null
        select progress;

    private static EventContent? Of(Condition condition)
    {
        var message = condition.Message ?? "";
        return (condition.Type, condition.Status) switch
        {
            (ConditionTypes.Available, ConditionStatus.True) => EventContent.Normal(EventReasons.Available, message),
            (ConditionTypes.Available, ConditionStatus.False) => EventContent.Warning(EventReasons.Unavailable, message),
            (ConditionTypes.Degraded, ConditionStatus.True) => EventContent.Warning(EventReasons.Degraded, message),
            (ConditionTypes.Degraded, ConditionStatus.False) => EventContent.Normal(EventReasons.Recovered, message),
            (ConditionTypes.SpecValid, ConditionStatus.True) => EventContent.Normal(EventReasons.SpecAccepted, message),
            (ConditionTypes.SpecValid, ConditionStatus.False) => EventContent.Warning(EventReasons.SpecInvalid, message),
            (ConditionTypes.ManifestsApplied, ConditionStatus.True) => EventContent.Normal(EventReasons.ManifestsApplied, message),
            (ConditionTypes.ManifestsApplied, ConditionStatus.False) => EventContent.Warning(EventReasons.ManifestsRefused, message),
            (ConditionTypes.NodePoolsApplied, ConditionStatus.True) => EventContent.Normal(EventReasons.NodePoolsApplied, message),
            (ConditionTypes.NodePoolsApplied, ConditionStatus.False) => EventContent.Warning(EventReasons.NodePoolsNotApplied, message),
            (ConditionTypes.EndpointReachable, ConditionStatus.True) => EventContent.Normal(EventReasons.EndpointReachable, message),
            (ConditionTypes.EndpointReachable, ConditionStatus.False) => EventContent.Warning(EventReasons.EndpointUnreachable, message),
            _ => null,
        };
    }
}
