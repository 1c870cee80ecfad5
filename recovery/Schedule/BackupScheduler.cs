using System.Globalization;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Runtime;
using Microsoft.Extensions.Logging;

namespace Cpctl.Recovery.Schedule;

/// <summary>Creates the EtcdBackups that are due for a schedule, an upgrade, a rotation or the continuous backup.</summary>
internal sealed partial class BackupScheduler(IKubernetesClient client, ILogger logger)
{
    /// <param name="schedule">The backup schedule; null if there is none.</param>
    /// <param name="drills">The schedule of test restores; null if there is none.</param>
    /// <param name="history">The EtcdBackups from the operator's cache.</param>
    /// <param name="now">The current time by the operator's clock.</param>
    /// <returns>When to reconcile again; null if the schedules have ended.</returns>
    public async Task<ReconcileResult?> CreateDueAsync(
        CronSchedule? schedule,
        CronSchedule? drills,
        BackupHistory history,
        DateTimeOffset now,
        CancellationToken cancellationToken
    )
    {
        if (history.HasOpenScheduled)
            return ReconcileResult.After(BackupController.PollInterval);

        // If a backup and a test restore are both due, create one EtcdBackup: the test restore's backup counts as the scheduled one.
        var (drill, backup) = (Drills(drills, history, now), Backups(schedule, history, now));
        if (
            (drill?.Due is not null && await CreateAsync("drill", current => Drills(drills, current, now), now, cancellationToken))
            || (
                backup?.Due is not null
                && await CreateAsync("scheduled", current => Backups(schedule, current, now), now, cancellationToken)
            )
        )
        {
            return ReconcileResult.After(BackupController.PollInterval);
        }

        // Wake up slightly late: waking just before the due time would cost another reconcile.
        return new[] { drill?.NextCheckAt, backup?.NextCheckAt }.Min() is { } at
            ? ReconcileResult.After(Shorter(at - now + TimeSpan.FromMilliseconds(100), TimeSpan.FromHours(1)))
            : null;
    }

    /// <summary>Creates the EtcdBackup that the node writing the continuous backup has requested, and assigns it to that node.</summary>
    public async Task CreateRequestedAsync(
        ControlPlane controlPlane,
        BackupHistory history,
        DateTimeOffset now,
        CancellationToken cancellationToken
    )
    {
        if (Timing(history).Due is not null)
            await CreateAsync("continuous", Timing, now, cancellationToken, controlPlane.Status!.Backup!.Writer!.Node);

        NextBackupTiming Timing(BackupHistory known) =>
            new(
                ContinuousBackupPlanner.BundleDueAt(controlPlane, known, now) <= now ? Rfc3339.WholeSecond(now) : null,
                known.Incomplete + 1,
                null
            );
    }

    /// <summary>Creates the EtcdBackup that an upgrade waits for, or the one that follows an upgrade or a rotation.</summary>
    /// <param name="awaited">The prefix of the backup that the rollout waits for; null for none.</param>
    /// <returns>When to reconcile again; null if neither backup is pending.</returns>
    public async Task<TimeSpan?> CreateForUpgradeAsync(
        UpgradeBackupPlanner plan,
        string? awaited,
        BackupHistory history,
        DateTimeOffset now,
        CancellationToken cancellationToken
    )
    {
        if ((awaited ?? plan.NextAfter(history, now)) is not { } prefix)
            return null;
        var timing = Timing(history);
        if (timing.Due is null)
            return timing.NextCheckAt - now;
        if (!history.HasOpenScheduled)
            await CreateAsync(prefix, Timing, now, cancellationToken);

        // Requeue in a second: EtcdBackup names contain the time in seconds, so a retry's name may have collided with the last attempt's.
        return TimeSpan.FromSeconds(1);

        NextBackupTiming Timing(BackupHistory known) =>
            awaited is null ? plan.TimingAfter(prefix, known, now) : UpgradeBackupPlanner.TimingBefore(known.AttemptsOf(awaited), now);
    }

    private async Task<bool> CreateAsync(
        string kind,
        Func<BackupHistory, NextBackupTiming?> timing,
        DateTimeOffset now,
        CancellationToken cancellationToken,
        string? node = null
    )
    {
        // Bypass the cache, which may not yet contain a backup that was just created.
        var current = new BackupHistory(await client.ListAllAsync(ResourceTypes.EtcdBackups, null, null, cancellationToken), now);
        if (current.HasOpenScheduled || timing(current) is not { Due: { } due, Attempt: var attempt })
            return false;
        var name = string.Create(CultureInfo.InvariantCulture, $"{kind}-{now:yyyyMMdd-HHmmss}");
        LogDue(logger, name, due, attempt);
        var backup = new EtcdBackup
        {
            Metadata = new ObjectMeta { Name = name },
            Spec = new EtcdBackupSpec
            {
                ScheduledFor = due,
                Drill = kind == "drill",
                Node = node,
            },
        };
        await client.TryCreateAsync(ResourceTypes.EtcdBackups, backup, cancellationToken);
        return true;
    }

    private static NextBackupTiming? Backups(CronSchedule? schedule, BackupHistory history, DateTimeOffset now) =>
        schedule is null ? null : history.Timing(schedule, now);

    private static NextBackupTiming? Drills(CronSchedule? schedule, BackupHistory history, DateTimeOffset now) =>
        schedule is null ? null : history.Drills.Timing(schedule, now);

    private static TimeSpan Shorter(TimeSpan one, TimeSpan other) => one < other ? one : other;

    [LoggerMessage(5000, LogLevel.Information, "Backup {Name} is due since {Due:O}, attempt {Attempt}.")]
    private static partial void LogDue(ILogger logger, string name, DateTimeOffset due, int attempt);
}
