using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;

namespace Cpctl.Recovery.Schedule;

/// <summary>
/// Corrects the timestamps of an EtcdBackup by the current leader's clock. An earlier leader's or an agent's clock may have been ahead, and
/// a future timestamp would stall the schedule and make the backup look newer than it is. As with heartbeats, the correction is written
/// once, when it is first observed. Pure.
/// </summary>
internal static class BackupTimes
{
    /// <summary>
    /// How far in the future a timestamp may be before it is corrected. As for heartbeats, it is longer than a report takes to arrive.
    /// </summary>
    public static readonly TimeSpan Tolerance = TimeSpan.FromMinutes(1);

    public static bool IsInFuture(DateTimeOffset moment, DateTimeOffset now) => moment - now > Tolerance;

    /// <returns>The same instance if nothing needs correcting.</returns>
    public static EtcdBackup Correct(EtcdBackup backup, DateTimeOffset now)
    {
        if (backup.Status is not { Phase.Length: > 0 } status)
            return backup;
        var started = status.StartedAt is { } told && !IsInFuture(told, now) ? told : Created(backup, now);
        var completed = Ended(status.CompletedAt, started, now);
        var drilled = Ended(status.Drill?.CompletedAt, started, now);
        if (started == status.StartedAt && completed == status.CompletedAt && drilled == status.Drill?.CompletedAt)
            return backup;
        return backup with
        {
            Status = status with
            {
                StartedAt = started,
                CompletedAt = completed,
                Drill = status.Drill is { } drill ? drill with { CompletedAt = drilled } : null,
            },
        };
    }

    /// <summary>
    /// The backup's creation time, or now if that is missing or in the future. A backup never starts before its object is created, so this
    /// errs towards too old rather than too new.
    /// </summary>
    private static DateTimeOffset Created(EtcdBackup backup, DateTimeOffset now) =>
        backup.Metadata.CreationTimestamp is { } created && !IsInFuture(created, now) ? created : Rfc3339.WholeSecond(now);

    private static DateTimeOffset? Ended(DateTimeOffset? told, DateTimeOffset started, DateTimeOffset now) =>
        told is not { } moment ? null
        : IsInFuture(moment, now) ? Rfc3339.WholeSecond(now)
        : moment < started ? started
        : moment;
}
