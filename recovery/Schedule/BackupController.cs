using Cpctl.Api.Contract.Resources;
using Cpctl.Cluster.Status;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Runtime;
using Cpctl.Recovery.Status;
using Microsoft.Extensions.Logging;

namespace Cpctl.Recovery.Schedule;

/// <summary>
/// Runs scheduled and requested backups, one at a time and each on one node's agent, and reports their status. Runs in the leading
/// operator. All state is in API objects, so the next leading operator continues where this one stopped.
/// </summary>
public sealed class BackupController : ControlPlaneControllerBase
{
    /// <summary>The number of failed scheduled backups that are kept for inspection.</summary>
    private const int KeptFailures = 10;

    private static readonly TimeSpan Debounce = TimeSpan.FromMilliseconds(250);

    /// <summary>The poll interval while a backup is waiting or running. An agent that goes silent causes no watch event.</summary>
    internal static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(20);

    private static readonly TimeSpan WriterPollInterval = TimeSpan.FromSeconds(10);

    private readonly IKubernetesClient _client;
    private readonly Informer<ControlPlaneNode> _nodes;
    private readonly BackupScheduler _scheduler;
    private readonly BackupAssigner _assignments;
    private readonly BackupReporter _reporter;
    private readonly Informer<EtcdBackup> _backups;
    private readonly UpgradeBackupCoordinator _upgrades;
    private readonly EventRecorder _recorder;
    private readonly TimeProvider _time;

    /// <summary>Creates the controller. The caller runs the informers.</summary>
    public BackupController(
        IKubernetesClient client,
        EventRecorder recorder,
        Informer<ControlPlane> controlPlanes,
        Informer<ControlPlaneNode> nodes,
        Informer<EtcdBackup> backups,
        UpgradeBackupCoordinator upgrades,
        TimeProvider time,
        ILogger<BackupController> logger
    )
        : base(Declaration.Name, controlPlanes, Debounce, time, logger)
    {
        (_client, _recorder, _nodes, _backups, _upgrades, _time) = (client, recorder, nodes, backups, upgrades, time);
        _scheduler = new BackupScheduler(client, logger);
        _assignments = new BackupAssigner(client, nodes, time, logger);
        _reporter = new BackupReporter(client, recorder);
        Follow(controlPlanes);
        Follow(backups);
        Read(nodes);
        upgrades.Progress.Subscribe(Enqueue);
    }

    public static ControllerAccessDeclaration Declaration { get; } =
        new(
            "backup",
            Reads: ["ControlPlaneNode", "Secret"],
            Writes:
            [
                new(
                    ["ControlPlane"],
                    "cluster",
                    ["status.backup"],
                    "the state of backups and drills, and the writer of the continuous backup"
                ),
                MultiWriterDeclarations.Backups,
                MultiWriterDeclarations.BackupStatus,
            ]
        );

    /// <summary>The rules that add the state of backups and test restores to the control plane's conditions.</summary>
    /// <param name="clockOffset">How far a node's clock is ahead of the operator's; null while they agree.</param>
    public static IReadOnlyList<IConditionRule> Conditions(Func<string, TimeSpan?> clockOffset) =>
        [new BackupFreshnessRule(), new DrillConditionRule(), new ContinuousBackupLagRule(clockOffset)];

    protected override async Task<ReconcileResult> ReconcileAsync(ControlPlane controlPlane, CancellationToken cancellationToken)
    {
        var now = _time.GetUtcNow();
        var history = new BackupHistory(_backups.List(), now);
        foreach (var (seen, corrected) in history.Corrected)
            await _assignments.CorrectAsync(seen, corrected.Status!, cancellationToken);
        if (history.Corrected.Count > 0)
            return ReconcileResult.After(Debounce);
        var spec = controlPlane.Spec.Backup;
        var (schedule, drills) = (Schedule(spec?.Schedule, spec), Schedule(spec?.Drill?.Schedule, spec));
        var status = BackupStatusBuilder.Of(controlPlane, schedule, drills, history, now);
        status?.Writer = ContinuousBackupPlanner.Writer(controlPlane, _nodes.List(), history, now);
        status?.Holders = BackupStatusBuilder.Holders(history.LastVerified?.Status, _nodes.List());
        await _reporter.ReportAsync(controlPlane, status, cancellationToken);
        if (_upgrades.TakeWarning(history) is { } warning)
        {
            await _recorder.RecordAsync(
                controlPlane,
                EventSeverity.Warning,
                BackupEventReasons.UpgradeWithoutBackup,
                warning,
                cancellationToken
            );
        }

        // Never delete the last EtcdBackup made after an upgrade or a key rotation, or the operator would repeat that backup.
        var upgrade = _upgrades.Plan(controlPlane);
        var kept = upgrade?.After.SelectMany(prefix => history.AttemptsOf(prefix).Take(1)) ?? [];
        foreach (var litter in history.Deletable(KeptFailures).Except(kept))
            await _client.DeleteAsync(ResourceTypes.EtcdBackups, null, litter.Metadata.Name!, cancellationToken);

        if (history.UnderWay is { } underWay)
            await _assignments.WatchAsync(underWay, now, cancellationToken);
        else if (history.Waiting is { } waiting)
            await _assignments.AssignAsync(controlPlane, waiting, history, now, cancellationToken);

        var forUpgrade = upgrade is null
            ? null
            : await _scheduler.CreateForUpgradeAsync(upgrade, _upgrades.Awaited, history, now, cancellationToken);
        var isScheduled = (schedule is not null || drills is not null) && !PauseAnnotation.IsBackupPaused(controlPlane);
        var next = (isScheduled ? await _scheduler.CreateDueAsync(schedule, drills, history, now, cancellationToken) : null)
            ?? (history.UnderWay is not null || history.Waiting is not null ? ReconcileResult.After(PollInterval) : ReconcileResult.Done);
        if (forUpgrade is { } pause && !(next.RequeueAfter < pause))
            next = ReconcileResult.After(pause);
        if (status?.Writer is null)
            return next;

        // Create the backup that the continuous backup's writer requested, if any. Requeue, because no event signals a dead writer.
        await _scheduler.CreateRequestedAsync(controlPlane, history, now, cancellationToken);
        return next.RequeueAfter < WriterPollInterval ? next : ReconcileResult.After(WriterPollInterval);
    }

    private static CronSchedule? Schedule(string? fields, BackupSpec? spec)
    {
        try
        {
            return fields is null || spec is null ? null : CronSchedule.Parse(fields, spec.TimeZone);
        }
        catch (FormatException)
        {
            // Ignore an invalid schedule here, because the SpecValid condition reports it.
            return null;
        }
    }
}
