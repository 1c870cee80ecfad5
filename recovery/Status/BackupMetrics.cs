using System.Diagnostics.Metrics;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient.Metrics;
using Cpctl.KubeClient.Runtime;

namespace Cpctl.Recovery.Status;

/// <summary>The backup metrics, served by the leading operator.</summary>
public static class BackupMetrics
{
    private static readonly MetricDefinition LastVerified = new(
        "cpctl_backup_last_verified_timestamp_seconds",
        MetricKind.Gauge,
        "When the newest verified backup started; 0 for never. Absent if no backups are configured."
    );

    private static readonly MetricDefinition StaleAt = new(
        "cpctl_backup_stale_timestamp_seconds",
        MetricKind.Gauge,
        "When the newest verified backup becomes too old, because a complete interval of the schedule was missed."
    );

    private static readonly MetricDefinition Failures = new(
        "cpctl_backup_failures",
        MetricKind.Gauge,
        "Failed attempts since the newest verified backup."
    );

    private static readonly MetricDefinition Size = new(
        "cpctl_backup_last_size_bytes",
        MetricKind.Gauge,
        "Size of the newest verified backup."
    );

    private static readonly MetricDefinition DrillPassed = new(
        "cpctl_backup_drill_last_passed_timestamp_seconds",
        MetricKind.Gauge,
        "When the last successful drill ended; 0 for never. Absent if no drill is scheduled and none has run."
    );

    private static readonly MetricDefinition DrillOverdue = new(
        "cpctl_backup_drill_overdue_timestamp_seconds",
        MetricKind.Gauge,
        "When the last successful drill becomes too old, because a complete interval of the schedule was missed."
    );

    private static readonly MetricDefinition DrillFailures = new(
        "cpctl_backup_drill_failures",
        MetricKind.Gauge,
        "Failed drills since the last successful one."
    );

    private static readonly MetricDefinition CopyFailures = new(
        "cpctl_backup_copies_failed",
        MetricKind.Gauge,
        "Additional destinations that the newest backup did not reach. Absent if there are no additional destinations."
    );

    private static readonly MetricDefinition ChangesStored = new(
        "cpctl_backup_changes_stored_timestamp_seconds",
        MetricKind.Gauge,
        "Every destination has all writes before this time, as reported every 30 s; 0 for never. Absent without a continuous backup."
    );

    private static readonly MetricDefinition ChangesStale = new(
        "cpctl_backup_changes_stale_timestamp_seconds",
        MetricKind.Gauge,
        "When the newest stored write becomes too old. Absent while the continuous backup is paused."
    );

    /// <summary>All definitions, for the metrics reference.</summary>
    public static IReadOnlyList<MetricDefinition> All { get; } =
    [LastVerified, StaleAt, Failures, Size, DrillPassed, DrillOverdue, DrillFailures, CopyFailures, ChangesStored, ChangesStale];

    /// <param name="leads">Whether this operator holds the operators' Lease. Only that one serves these metrics.</param>
    /// <param name="clockOffset">How far a node's clock is ahead of the operator's; null while they agree.</param>
    public static void Observe(
        Meter meter,
        Informer<ControlPlane> controlPlanes,
        Func<bool> leads,
        Func<string, TimeSpan?> clockOffset,
        TimeProvider time
    )
    {
        var changes = new ContinuousBackupLagRule(clockOffset);
        ControlPlane? Own() => leads() && controlPlanes.List() is [var one, ..] ? one : null;
        BackupStatus? Reported() => Own()?.Status?.Backup;
        LastVerified.Observe(meter, () => Reported() is { } backup ? backup.LastVerifiedAt?.ToUnixTimeSeconds() ?? 0 : null);
        StaleAt.Observe(meter, () => Reported()?.StaleAt?.ToUnixTimeSeconds());
        Failures.Observe(meter, () => Reported()?.Failures);
        Size.Observe(meter, () => Reported()?.LastVerified?.SizeBytes);
        DrillPassed.Observe(meter, () => Reported()?.Drill is { } drill ? drill.LastPassedAt?.ToUnixTimeSeconds() ?? 0 : null);
        DrillOverdue.Observe(meter, () => Reported()?.Drill?.OverdueAt?.ToUnixTimeSeconds());
        DrillFailures.Observe(meter, () => Reported()?.Drill?.Failures);
        CopyFailures.Observe(meter, () => Reported()?.Copies?.Count(copy => copy.Message is not null));
        ChangesStored.Observe(meter, () =>
            Own() is { Spec.Backup.Continuous: not null } one ? changes.StoredAt(one, time.GetUtcNow())?.ToUnixTimeSeconds() ?? 0 : null
        );
        ChangesStale.Observe(meter, () => Own() is { } one ? changes.StaleAt(one, time.GetUtcNow())?.ToUnixTimeSeconds() : null);
    }
}
