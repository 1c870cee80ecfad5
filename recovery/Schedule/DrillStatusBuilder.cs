using Cpctl.Api.Contract.Resources;

namespace Cpctl.Recovery.Schedule;

/// <summary>Computes ControlPlane.status.backup.drill, the state of test restores, from the EtcdBackups.</summary>
internal static class DrillStatusBuilder
{
    /// <returns>Null if no test restore is scheduled and none has run.</returns>
    public static RestoreDrillStatus? Of(RestoreDrillStatus? before, CronSchedule? schedule, DrillHistory history, DateTimeOffset now)
    {
        var (last, failed) = (history.LastPassed, history.Failed);
        if (schedule is null && last is null && failed.Count == 0)
            return null;

        // If no test restore has passed, the deadline counts from when the schedule was first seen, as kept in the previous status.
        var overdueAt =
            schedule is null ? null
            : last is not null ? BackupDueRule.StaleAt(schedule, DrillHistory.Ended(last))
            : BackupDueRule.FirstStaleAt(schedule, before is { LastPassedAt: null } ? before.OverdueAt : null, now);
        return new RestoreDrillStatus
        {
            LastPassedAt = last is null ? null : DrillHistory.Ended(last),
            LastPassed = last?.Metadata.Name,
            NextAt = schedule?.Next(now),
            OverdueAt = overdueAt,
            Failures = failed.Count,
            Message = failed is [var newest, ..]
                ? $"{newest.Metadata.Name} on {newest.Status!.Drill!.Node ?? "no node"}: {newest.Status.Drill.Message}"
                : last?.Status!.Drill!.Message,
        };
    }
}
