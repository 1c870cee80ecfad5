namespace Cpctl.Cluster.History;

/// <summary>The values of <see cref="HistoryEntry.Kind"/>.</summary>
internal static class OperationHistoryKinds
{
    public const string Rollout = "rollout";
    public const string Rotation = "rotation";
    public const string Update = "update";
    public const string Reboot = "reboot";
    public const string Replacement = "replacement";
    public const string Maintenance = "maintenance";
}
