namespace Cpctl.Api.Contract.Resources;

/// <summary>One backup. A user or the schedule creates its spec; the operator and the chosen node's agent write its status.</summary>
public sealed record EtcdBackup : IKubeObject
{
    public string? ApiVersion { get; set; } = CpctlApiGroup.Requested;

    public string? Kind { get; set; } = "EtcdBackup";

    public ObjectMeta Metadata { get; set; } = new();

    public EtcdBackupSpec Spec { get; set; } = new();

    public EtcdBackupStatus? Status { get; set; }
}

/// <summary>The spec of an EtcdBackup. The destination and the encryption recipients come from the ControlPlane.</summary>
public sealed record EtcdBackupSpec
{
    /// <summary>The node that should create the backup; null lets the operator choose.</summary>
    public string? Node { get; set; }

    /// <summary>The scheduled time that the backup is for; null for a manual backup.</summary>
    public DateTimeOffset? ScheduledFor { get; set; }

    /// <summary>Whether to test a restore of the backup right after creating it.</summary>
    public bool Drill { get; set; }
}

public sealed record EtcdBackupStatus
{
    /// <summary>The backup's phase, one of <see cref="BackupPhases"/>; empty until the operator has processed the request.</summary>
    public string Phase { get; set; } = "";

    /// <summary>The node that creates the backup.</summary>
    public string? Node { get; set; }

    /// <summary>The backup's file name at the destination.</summary>
    public string? File { get; set; }

    /// <summary>The destination in human-readable form.</summary>
    public string? Location { get; set; }

    /// <summary>The etcd revision of the snapshot.</summary>
    public long? Revision { get; set; }

    /// <summary>The snapshot's hash, as `etcdutl snapshot status` prints it.</summary>
    public string? Hash { get; set; }

    /// <summary>The number of keys, as `etcdutl snapshot status` prints it.</summary>
    public long? TotalKeys { get; set; }

    public long? SizeBytes { get; set; }

    /// <summary>SHA-256 of the whole backup file.</summary>
    public string? Sha256 { get; set; }

    /// <summary>Whether the backup file was read back from the destination and found intact.</summary>
    public bool? Verified { get; set; }

    /// <summary>Why the backup failed or is waiting.</summary>
    public string? Message { get; set; }

    public DateTimeOffset? StartedAt { get; set; }

    public DateTimeOffset? CompletedAt { get; set; }

    /// <summary>The result of the last test restore of this backup; null when there was none.</summary>
    public RestoreDrillResult? Drill { get; set; }

    /// <summary>The backup's result at each additional destination; null if there are no such destinations.</summary>
    public IReadOnlyList<BackupCopyStatus>? Copies { get; set; }

    /// <summary>The nodes whose backup directory holds the verified backup, each with that directory's storage: Disk or Share.</summary>
    public IReadOnlyDictionary<string, string>? Holders { get; set; }
}

/// <summary>The result of a drill, which is a test restore of a backup.</summary>
public sealed record RestoreDrillResult
{
    /// <summary>Whether the restored data matched the backup.</summary>
    public bool Passed { get; set; }

    /// <summary>What the test restore compared, or why it failed.</summary>
    public string Message { get; set; } = "";

    /// <summary>The node on which the test restore ran.</summary>
    public string? Node { get; set; }

    public DateTimeOffset? CompletedAt { get; set; }
}

public static class BackupPhases
{
    /// <summary>The operator has chosen the node that will create the backup.</summary>
    public const string Assigned = "Assigned";

    /// <summary>The node's agent is creating the backup.</summary>
    public const string Running = "Running";

    /// <summary>The backup is stored and verified, and the agent is testing a restore.</summary>
    public const string Drilling = "Drilling";

    /// <summary>The backup is at the destination, and was read back and verified.</summary>
    public const string Succeeded = "Succeeded";

    public const string Failed = "Failed";

    /// <summary>The backup succeeded, and the retention policy has since removed its file.</summary>
    public const string Pruned = "Pruned";
}

public sealed record BackupStatus
{
    /// <summary>When the newest verified backup started. Later etcd writes are in no verified full backup.</summary>
    public DateTimeOffset? LastVerifiedAt { get; set; }

    /// <summary>The newest verified backup.</summary>
    public BackupFileReference? LastVerified { get; set; }

    /// <summary>The nodes whose disks hold the newest verified backup; null if it is in S3 or on a network share, or absent.</summary>
    public IReadOnlyList<string>? Holders { get; set; }

    /// <summary>When the next scheduled backup is due.</summary>
    public DateTimeOffset? NextAt { get; set; }

    /// <summary>When the newest verified backup will count as stale: at the second scheduled backup time after it started.</summary>
    public DateTimeOffset? StaleAt { get; set; }

    /// <summary>The number of failed attempts since the newest verified backup.</summary>
    public int Failures { get; set; }

    /// <summary>Why the last backup attempt failed; null if it did not fail.</summary>
    public string? Message { get; set; }

    /// <summary>The state of drills (test restores of backups); null if none is scheduled and none has run.</summary>
    public RestoreDrillStatus? Drill { get; set; }

    /// <summary>The state of each additional destination; null if there is none.</summary>
    public IReadOnlyList<BackupCopyStatus>? Copies { get; set; }

    /// <summary>The node assigned to write the continuous backup; null if that backup is off or paused.</summary>
    public BackupSegmentWriterStatus? Writer { get; set; }
}

/// <summary>The state of the backup copies at one additional destination.</summary>
public sealed record BackupCopyStatus
{
    public string Location { get; set; } = "";

    /// <summary>The start time of the newest backup that was verified at this destination.</summary>
    public DateTimeOffset? LastVerifiedAt { get; set; }

    /// <summary>Why the newest backup is missing at this destination.</summary>
    public string? Message { get; set; }
}

public sealed record BackupFileReference
{
    /// <summary>The name of the EtcdBackup object that created the backup.</summary>
    public string Name { get; set; } = "";

    public string? Node { get; set; }

    public string? Location { get; set; }

    public string? File { get; set; }

    public long? Revision { get; set; }

    public long? SizeBytes { get; set; }
}

/// <summary>The state of a cluster's drills (test restores of backups).</summary>
public sealed record RestoreDrillStatus
{
    /// <summary>When the last successful test restore ended.</summary>
    public DateTimeOffset? LastPassedAt { get; set; }

    /// <summary>The EtcdBackup that the last successful test restore used.</summary>
    public string? LastPassed { get; set; }

    /// <summary>When the next scheduled test restore is due.</summary>
    public DateTimeOffset? NextAt { get; set; }

    /// <summary>When test restores will count as overdue: at the second scheduled time after the last successful test restore.</summary>
    public DateTimeOffset? OverdueAt { get; set; }

    /// <summary>The number of failed test restores since the last successful one.</summary>
    public int Failures { get; set; }

    /// <summary>What the last test restore compared, or why it failed.</summary>
    public string? Message { get; set; }
}
