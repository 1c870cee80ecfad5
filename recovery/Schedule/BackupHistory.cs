using Cpctl.Api.Contract.Resources;

namespace Cpctl.Recovery.Schedule;

/// <summary>The history of EtcdBackups, newest first by start time or, if not started, creation time.</summary>
internal sealed class BackupHistory
{
    private readonly EtcdBackup[] _newestFirst;

    /// <param name="now">The operator's clock.</param>
    public BackupHistory(IEnumerable<EtcdBackup> backups, DateTimeOffset now)
    {
        var counted = backups.Select(seen => (Seen: seen, Corrected: BackupClockSkewCorrector.Correct(seen, now))).ToList();
        Corrected = [.. counted.Where(pair => !ReferenceEquals(pair.Seen, pair.Corrected))];
        _newestFirst =
        [
            .. counted
                .Select(pair => pair.Corrected)
                .OrderByDescending(Began)
                .ThenByDescending(backup => backup.Metadata.Name, StringComparer.Ordinal),
        ];
        Drills = new DrillHistory(_newestFirst);
    }

    public DrillHistory Drills { get; }

    /// <summary>The EtcdBackups whose timestamps lie in the future, each as stored and as corrected.</summary>
    public IReadOnlyList<(EtcdBackup Seen, EtcdBackup Corrected)> Corrected { get; }

    /// <summary>The newest verified backup whose bundle still exists; a pruned one can't be restored.</summary>
    public EtcdBackup? LastVerified =>
        _newestFirst.FirstOrDefault(backup => backup.Status is { Phase: BackupPhases.Drilling or BackupPhases.Succeeded, Verified: true });

    /// <summary>The failed backups since the newest verified one, newest first.</summary>
    public IReadOnlyList<EtcdBackup> Failed =>
        [.. _newestFirst.TakeWhile(backup => backup != LastVerified).Where(backup => backup.Status?.Phase == BackupPhases.Failed)];

    public EtcdBackup? Newest => _newestFirst.FirstOrDefault();

    /// <summary>The number of backups, failed ones included, since the last one that was stored at every destination.</summary>
    public int Incomplete =>
        _newestFirst
            .TakeWhile(backup => backup.Status?.Verified != true || backup.Status.Copies?.Any(copy => copy.Message is not null) == true)
            .Count();

    /// <summary>The results of copying each backup to one additional destination, newest first.</summary>
    public IEnumerable<BackupCopyStatus> CopiesAt(string location) =>
        _newestFirst.SelectMany(backup => backup.Status?.Copies ?? []).Where(copy => copy.Location == location);

    /// <summary>The backup that a node is creating or test-restoring.</summary>
    public EtcdBackup? UnderWay =>
        _newestFirst.LastOrDefault(backup =>
            backup.Status?.Phase is BackupPhases.Assigned or BackupPhases.Running or BackupPhases.Drilling
        );

    /// <summary>The oldest backup that is not assigned to a node yet.</summary>
    public EtcdBackup? Waiting =>
        _newestFirst.LastOrDefault(backup => string.IsNullOrEmpty(backup.Status?.Phase) && backup.Metadata.DeletionTimestamp is null);

    /// <summary>Whether a scheduled backup is waiting or running.</summary>
    public bool HasOpenScheduled => _newestFirst.Any(backup => backup.Spec.ScheduledFor is not null && !IsOver(backup));

    /// <summary>When the next scheduled backup is due.</summary>
    public NextBackupTiming Timing(CronSchedule schedule, DateTimeOffset now)
    {
        var failed = Failed;
        return BackupDueRule.Decide(
            schedule,
            LastVerified is { } last ? Began(last) : null,
            failed.Count,
            failed is [var newest, ..] ? Began(newest) : null,
            now
        );
    }

    /// <summary>The EtcdBackups that are attempts at one backup, newest first. Each is named PREFIX-TIME.</summary>
    public IReadOnlyList<EtcdBackup> AttemptsOf(string prefix) =>
        [.. _newestFirst.Where(backup => backup.Metadata.Name!.StartsWith($"{prefix}-", StringComparison.Ordinal))];

    /// <summary>When a backup was last assigned to the node; null for never.</summary>
    public DateTimeOffset? LastUseOf(string node) =>
        _newestFirst.FirstOrDefault(backup => backup.Status?.Node == node) is { } used ? Began(used) : null;

    /// <summary>
    /// The scheduled EtcdBackup objects to delete: those whose backup file was pruned, and failed ones except the newest few. An object is
    /// kept without its file if it records the last passed test restore, or a recent failed test restore.
    /// </summary>
    public IEnumerable<EtcdBackup> Deletable(int keepFailed) =>
        [
            .. _newestFirst
                .Where(backup => backup.Spec.ScheduledFor is not null && backup.Status?.Phase == BackupPhases.Pruned)
                .Except([Drills.LastPassed, .. Drills.Failed.Take(keepFailed)])
                .OfType<EtcdBackup>(),
            .. _newestFirst
                .Where(backup => backup.Spec.ScheduledFor is not null && backup.Status?.Phase == BackupPhases.Failed)
                .Skip(keepFailed),
        ];

    public static DateTimeOffset Began(EtcdBackup backup) =>
        backup.Status?.StartedAt ?? backup.Metadata.CreationTimestamp ?? DateTimeOffset.UnixEpoch;

    private static bool IsOver(EtcdBackup backup) =>
        backup.Status?.Phase is BackupPhases.Succeeded or BackupPhases.Failed or BackupPhases.Pruned;
}
