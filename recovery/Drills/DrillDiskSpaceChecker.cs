using System.Globalization;
using Cpctl.NodeLocal;

namespace Cpctl.Recovery.Drills;

/// <summary>Checks free space for a test restore, which often shares a disk with the cluster's etcd and must never fill it.</summary>
internal static class DrillDiskSpaceChecker
{
    /// <summary>Room for etcd's two preallocated 64 MB WAL files and the API server's writes.</summary>
    private const long Logs = 160_000_000;

    /// <param name="snapshot">Size of the snapshot, plus that of a bundle that has to be fetched first.</param>
    /// <param name="free">The free space, in bytes.</param>
    /// <returns>A description of the shortfall; null if there is enough space.</returns>
    public static string? Missing(long snapshot, long free)
    {
        var needed = snapshot + Logs + FileSystemSpace.ReserveForEtcd;
        return free >= needed
            ? null
            : string.Create(
                CultureInfo.InvariantCulture,
                $"{free / 1e6:0} MB are free, and {needed / 1e6:0} MB are needed, "
                    + $"of which {FileSystemSpace.ReserveForEtcd / 1e6:0} MB stay free"
            );
    }
}
