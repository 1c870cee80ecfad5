using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.Cluster.Events;
using Cpctl.Cluster.Status;

namespace Cpctl.Updates.Automatic;

/// <summary>Derives Events from changes of status.updates.</summary>
internal static class UpdateEventBuilder
{
    /// <param name="before">The previous status; null before the first reconciliation.</param>
    /// <param name="after">Null when the spec has no updates any more.</param>
    public static IEnumerable<EventContent> Of(UpdatesStatus? before, UpdatesStatus? after)
    {
        if (after is null)
            yield break;
        if (after.Failed.Count > (before?.Failed.Count ?? 0))
        {
            var failed = after.Failed[^1];
            yield return EventContent.Warning(EventReasons.UpdateFailed, $"release {failed.Name} failed: {failed.Message}");
            yield break;
        }

        if (
            after.Available is { } available
            && available.Name != before?.Available?.Name
            && after.Failed.All(failed => failed.Name != available.Name)
        )
        {
            yield return EventContent.Normal(EventReasons.UpdateFound, $"release {ReleaseVersionFormatter.Of(available)} is available");
        }

        if (after.Blocked is { Reason: ConditionReasons.ApprovalNeeded } held && before?.Blocked?.Reason != held.Reason)
            yield return EventContent.Warning(EventReasons.UpgradeHeld, held.Message);

        if (after.Target is not { } target)
            yield break;
        if (target.CompletedAt is null && target.SetAt != before?.Target?.SetAt)
            yield return EventContent.Normal(EventReasons.UpdateBegun, $"begins to install release {ReleaseVersionFormatter.Of(target)}");
        else if (target.FinishedAt is not null && before?.Target is { FinishedAt: null } last && last.SetAt == target.SetAt)
            yield return EventContent.Normal(EventReasons.UpdateInstalled, $"release {ReleaseVersionFormatter.Of(target)} is installed");
    }
}
