namespace Cpctl.Recovery.Status;

/// <summary>The reasons of the operator's backup Events on the ControlPlane. Keep the names: scripts and docs use them.</summary>
public static class BackupEventReasons
{
    public const string Verified = "BackupVerified";
    public const string Failed = "BackupFailed";
    public const string UpgradeWithoutBackup = "UpgradeWithoutBackup";
    public const string DrillPassed = "DrillPassed";
    public const string DrillFailed = "DrillFailed";
}
