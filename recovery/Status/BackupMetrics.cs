using System.Diagnostics.Metrics;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Kubernetes.Metrics;
using Cpctl.Api.Kubernetes.Runtime;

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

    /// <summary>All definitions, for the metrics reference.</summary>
    public static IReadOnlyList<MetricDefinition> All { get; } =
    [LastVerified, StaleAt, Failures, Size, DrillPassed, DrillOverdue, DrillFailures];

    /// <param name="leads">Whether this operator leads; the others serve none of these.</param>
    public static void Observe(Meter meter, Informer<ControlPlane> controlPlanes, Func<bool> leads)
    {
        BackupStatus? Reported() => leads() && controlPlanes.List() is [var one, ..] ? one.Status?.Backup : null;
        LastVerified.Observe(meter, () => Reported() is { } backup ? backup.LastVerifiedAt?.ToUnixTimeSeconds() ?? 0 : null);
        StaleAt.Observe(meter, () => Reported()?.StaleAt?.ToUnixTimeSeconds());
        Failures.Observe(meter, () => Reported()?.Failures);
        Size.Observe(meter, () => Reported()?.LastVerified?.SizeBytes);
        DrillPassed.Observe(meter, () => Reported()?.Drill is { } drill ? drill.LastPassedAt?.ToUnixTimeSeconds() ?? 0 : null);
        DrillOverdue.Observe(meter, () => Reported()?.Drill?.OverdueAt?.ToUnixTimeSeconds());
        DrillFailures.Observe(meter, () => Reported()?.Drill?.Failures);
    }
}
