using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;

namespace Cpctl.Recovery.Schedule;

/// <summary>
/// Corrects timestamps of an EtcdBackup that lie in the future by the leading operator's clock. They come from an agent or an earlier
/// operator whose clock was ahead. They would stall the schedule and make the backup look newer than it is. The caller stores the
/// correction once, when it first sees the timestamp. Pure.
/// </summary>
internal static class BackupClockSkewCorrector
{
    /// <summary>How far in the future a timestamp may lie before it is corrected: longer than an agent's report is in transit.</summary>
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
    /// Returns the EtcdBackup's creation time, as a substitute for an invalid start time. If the creation time is missing or in the future,
    /// returns the current time. Creation precedes the start, so the substitute tends to make the backup look older, which is safe.
    /// </summary>
    private static DateTimeOffset Created(EtcdBackup backup, DateTimeOffset now) =>
        backup.Metadata.CreationTimestamp is { } created && !IsInFuture(created, now) ? created : Rfc3339.WholeSecond(now);

    private static DateTimeOffset? Ended(DateTimeOffset? told, DateTimeOffset started, DateTimeOffset now) =>
        told is not { } moment ? null
        : IsInFuture(moment, now) ? Rfc3339.WholeSecond(now)
        : moment < started ? started
        : moment;
}
