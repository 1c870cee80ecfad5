using Cpctl.Api.Contract.Resources;
using Cpctl.Etcd.Observation;

namespace Cpctl.Etcd.Maintenance;

/// <summary>The thresholds and intervals by which <see cref="MaintenancePlanner"/> defragments, compacts and disarms alarms.</summary>
/// <param name="FragmentationPercent">
/// The share of free space at which a database is defragmented; 0 disables routine defragmentation.
/// </param>
/// <param name="MinimumSizeBytes">Smaller databases are left alone.</param>
/// <param name="QuotaBytes">Size at which etcd refuses writes.</param>
public sealed record MaintenanceRules(int FragmentationPercent, long MinimumSizeBytes, long QuotaBytes)
{
    /// <summary>The minimum time between two routine defragmentations of one member.</summary>
    public static readonly TimeSpan DefragmentInterval = TimeSpan.FromMinutes(10);

    /// <summary>The interval between compactions under a NOSPACE alarm. Deletions free space only after a compaction.</summary>
    public static readonly TimeSpan CompactInterval = TimeSpan.FromSeconds(15);

    /// <summary>
    /// NOSPACE is disarmed only when the databases use at most this percentage of the quota; otherwise the next write would raise it again.
    /// </summary>
    public const int EnoughRoomPercent = 90;

    /// <summary>
    /// The percentage of a database that must be reclaimable for a defragmentation under a NOSPACE alarm. It is low because any space helps
    /// then, but not zero because defragmentation pauses the member.
    /// </summary>
    public const int WorthwhilePercent = 5;

    public static MaintenanceRules Of(EtcdSpec spec) =>
        new(
            spec.Defragmentation.Enabled ? spec.Defragmentation.FragmentationPercent : 0,
            spec.Defragmentation.MinimumSizeBytes,
            spec.QuotaBackendBytes
        );

    /// <summary>Whether the member's database is large enough, and has enough unused space, for a routine defragmentation.</summary>
    public bool IsFragmented(ObservedMember member) =>
        member.Status is { } status && status.DbSize >= MinimumSizeBytes && Defragmentation.Percent(member) >= FragmentationPercent;

    /// <summary>Whether the database of a member that has answered is safely below the quota.</summary>
    public bool HasRoom(ObservedMember member) => member.Status!.DbSize <= QuotaBytes / 100 * EnoughRoomPercent;
}
