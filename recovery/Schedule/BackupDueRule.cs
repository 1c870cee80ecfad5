using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;

namespace Cpctl.Recovery.Schedule;

/// <summary>Decides when a scheduled backup is made.</summary>
internal static class BackupDueRule
{
    private static readonly TimeSpan FirstRetry = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan LongestRetry = TimeSpan.FromMinutes(30);

    /// <summary>
    /// Computes when the next scheduled backup is due. One backup makes up for any number of missed schedule times, and the first is due at
    /// once. A failed attempt is retried with backoff until it succeeds; the next schedule time cuts the backoff short.
    /// </summary>
    /// <param name="lastVerified">The start time of the newest verified backup; null if there is none.</param>
    /// <param name="failures">The number of failed attempts since then.</param>
    /// <param name="lastFailure">The start time of the last failed attempt.</param>
    public static NextBackupTiming Decide(
        CronSchedule schedule,
        DateTimeOffset? lastVerified,
        int failures,
        DateTimeOffset? lastFailure,
        DateTimeOffset now
    )
    {
        var next = schedule.Next(now);
        var missed = lastVerified is { } verified ? schedule.Next(verified) : Rfc3339.WholeSecond(now);
        if (missed is not { } due || due > now)
            return new NextBackupTiming(null, 0, next);

        if (failures == 0 || lastFailure is not { } failed)
            return new NextBackupTiming(due, 1, next);

        var retryAt = failed + Pause(failures);
        if (schedule.Next(failed) is { } newer && newer < retryAt)
            retryAt = newer;

        return retryAt <= now ? new NextBackupTiming(due, failures + 1, next) : new NextBackupTiming(null, 0, Earlier(retryAt, next));
    }

    /// <summary>When a backup counts as too old: at the second scheduled backup time after it was made.</summary>
    /// <param name="lastVerified">The start time of the newest verified backup or, if there is none, when the schedule began.</param>
    public static DateTimeOffset? StaleAt(CronSchedule schedule, DateTimeOffset lastVerified) =>
        schedule.Next(lastVerified) is { } first ? schedule.Next(first) : null;

    /// <summary>
    /// The deadline for a cluster's first backup: the second scheduled backup time after the operator first saw the schedule.
    /// </summary>
    /// <param name="before">The deadline already in the status. It is kept unless it is too late because a clock was ahead.</param>
    public static DateTimeOffset? FirstStaleAt(CronSchedule schedule, DateTimeOffset? before, DateTimeOffset now) =>
        StaleAt(schedule, now) is var found && before < found ? before : found;

    /// <summary>The delay before the next backup attempt, after the given number of failed ones.</summary>
    public static TimeSpan Pause(int failures)
    {
        var pause = FirstRetry * Math.Pow(2, Math.Min(failures - 1, 10));
        return pause < LongestRetry ? pause : LongestRetry;
    }

    private static DateTimeOffset Earlier(DateTimeOffset one, DateTimeOffset? other) => other < one ? other.Value : one;
}

/// <summary>When to make the next scheduled backup.</summary>
/// <param name="Due">The schedule time for which a backup is due now; null if none is.</param>
/// <param name="Attempt">The attempt number for that time, from 1.</param>
/// <param name="NextCheckAt">The latest time at which to check again; null if the schedule has no further time.</param>
internal sealed record NextBackupTiming(DateTimeOffset? Due, int Attempt, DateTimeOffset? NextCheckAt);
