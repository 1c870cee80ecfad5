using Cpctl.Api.Contract;
using Cpctl.Etcd.Database;
using Cpctl.Etcd.Launch;

namespace Cpctl.Recovery.Inspection;

/// <summary>What the data directory of a stopped etcd member holds.</summary>
/// <param name="Content">A report on the member's database.</param>
/// <param name="Owner">The member and cluster ids; null if the WAL does not contain them.</param>
/// <param name="Log">The end of the WAL, used to compare surviving members; null if it can't be read.</param>
public sealed record InspectedDataDirectory(SnapshotReport Content, WalMetadata? Owner, WalTail? Log)
{
    /// <param name="directory">etcd's --data-dir.</param>
    /// <exception cref="CpctlException">Exit code 2: the path is not a data directory. Exit code 3: etcd is running on it.</exception>
    public static async Task<InspectedDataDirectory> ReadAsync(string directory, CancellationToken cancellationToken)
    {
        var data = new DataDirectoryValidator(directory);
        if (!File.Exists(data.Database))
        {
            throw new CpctlException(
                ExitCode.BadInput,
                $"{directory} is not an etcd data directory",
                $"{data.Database} is missing",
                "Specify etcd's --data-dir; on a cpctl node it is /var/lib/etcd."
            );
        }

        if (IsInUse(data))
        {
            throw new CpctlException(
                ExitCode.Refused,
                $"{directory} can't be inspected now",
                "etcd is running on it, and its database changes while it is read",
                "Use `cpctl etcd status` for a running member. To inspect the data, stop the member first, or use a snapshot."
            );
        }

        var content = await InspectedBackup.ReadSnapshotAsync(data.Database, cancellationToken);
        return new(content, WalMetadata.TryRead(directory), TryReadLog(directory));
    }

    // Whether etcd holds its database lock. The test needs write access; a file that can't be opened for writing counts as unused.
    private static bool IsInUse(DataDirectoryValidator data)
    {
        try
        {
            return data.IsInUse;
        }
        catch (IOException)
        {
            return false;
        }
    }

    private static WalTail? TryReadLog(string directory)
    {
        try
        {
            return WalTail.Read(directory);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            return null;
        }
    }
}
