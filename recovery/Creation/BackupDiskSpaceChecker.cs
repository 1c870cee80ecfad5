using System.Globalization;
using Cpctl.Api.Contract;
using Cpctl.NodeLocal;

namespace Cpctl.Recovery.Creation;

/// <summary>
/// Checks free space for a backup. A reserve stays free on the disks of etcd's data and cpctl's state, because etcd stops on a full disk.
/// </summary>
internal static class BackupDiskSpaceChecker
{
    /// <summary>The advice shown when there is too little disk space for a backup.</summary>
    public const string Remedy = "Free space (`cpctl archive prune`, `cpctl backup prune`), or create the backup on another node.";

    internal const int BytesBetweenChecks = 4 << 20;

    /// <param name="demands">The bytes to be written to each directory.</param>
    /// <param name="node">The directories of etcd's data and cpctl's state, whose file systems keep the reserve.</param>
    /// <param name="spaceOf">The file system of a directory.</param>
    /// <returns>A description of the shortfall; null if there is enough space.</returns>
    public static string? Missing(
        IEnumerable<(string Directory, long Bytes)> demands,
        IEnumerable<string> node,
        Func<string, FileSystemSpace> spaceOf
    )
    {
        var kept = node.Select(directory => spaceOf(directory).Id).ToHashSet(StringComparer.Ordinal);
        foreach (var one in demands.Select(demand => (demand, Space: spaceOf(demand.Directory))).GroupBy(pair => pair.Space.Id))
        {
            var (bytes, free, reserve) = (
                one.Sum(pair => pair.demand.Bytes),
                one.First().Space.Free,
                kept.Contains(one.Key) ? FileSystemSpace.ReserveForEtcd : 0
            );
            if (free - reserve >= bytes)
                continue;
            var where = string.Join(" and ", one.Select(pair => pair.demand.Directory).Distinct(StringComparer.Ordinal));
            var stays =
                reserve > 0 ? string.Create(CultureInfo.InvariantCulture, $", and {reserve / 1e6:0} MB must stay free for etcd") : "";
            return string.Create(
                CultureInfo.InvariantCulture,
                $"{bytes / 1e6:0.0} MB are needed in {where}, {free / 1e6:0.0} MB are free{stays}"
            );
        }

        return null;
    }

    /// <summary>
    /// Checks, while a backup is being written, that the disk still has the free space reserved for etcd. Other writers may have used up
    /// space since the backup began.
    /// </summary>
    /// <param name="directory">The directory being written to.</param>
    /// <param name="node">The directories of etcd's data and cpctl's state.</param>
    /// <returns>
    /// A description of the shortfall; null if there is enough space, or the directory is on a disk that needs no reserve.
    /// </returns>
    public static string? ReserveProblem(string directory, IEnumerable<string> node, Func<string, FileSystemSpace> spaceOf)
    {
        var space = spaceOf(directory);
        return space.Free >= FileSystemSpace.ReserveForEtcd || node.All(own => spaceOf(own).Id != space.Id)
            ? null
            : string.Create(
                CultureInfo.InvariantCulture,
                $"while it was written to {directory}, {space.Free / 1e6:0.0} MB were left free, "
                    + $"and {FileSystemSpace.ReserveForEtcd / 1e6:0} MB must stay free for etcd"
            );
    }

    /// <summary>
    /// Creates a callback for one <see cref="ByteCallbackStream"/> that stops a backup when the disk runs short of the space reserved for
    /// etcd. The callback checks at the first write, and then at intervals.
    /// </summary>
    /// <returns>An observer that throws <see cref="CpctlException"/> with exit code 3 when the reserve is gone.</returns>
    public static Action<ReadOnlySpan<byte>> Watch(string directory, IReadOnlyList<string> node, Func<string, FileSystemSpace> spaceOf)
    {
        long since = BytesBetweenChecks;
        return bytes =>
        {
            if (since >= BytesBetweenChecks)
            {
                if (ReserveProblem(directory, node, spaceOf) is { } missing)
                    throw Stopped(missing);
                since = 0;
            }

            since += bytes.Length;
        };
    }

    private static CpctlException Stopped(string missing) =>
        new(
            ExitCode.Refused,
            "the backup was stopped because the disk ran short of space",
            missing,
            $"The incomplete file was removed. {Remedy}"
        );
}
