namespace Cpctl.Recovery.Status;

/// <summary>The backup reasons of the conditions BackupCurrent and Degraded. Keep the names: scripts and docs use them.</summary>
public static class BackupConditionReasons
{
    // Reasons of the condition Degraded.
    public const string BackupFailed = "BackupFailed";
    public const string BackupStale = "BackupStale";
    public const string DrillFailed = "DrillFailed";
    public const string DrillOverdue = "DrillOverdue";
    public const string BackupCopyFailed = "BackupCopyFailed";
    public const string ChangesNotStored = "ChangesNotStored";

    // Reasons of the condition BackupCurrent, in addition to BackupStale.
    public const string NoBackupYet = "NoBackupYet";
    public const string BackupPaused = "BackupPaused";
    public const string BackupNotRestorable = "BackupNotRestorable";
}
