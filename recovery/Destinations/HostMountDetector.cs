using Cpctl.Api.Contract.Resources;
using Cpctl.NodeLocal;

namespace Cpctl.Recovery.Destinations;

/// <summary>Detects which host directories are mounted in this container.</summary>
public static class HostMountDetector
{
    private const int MountPointField = 4;

    /// <summary>
    /// Whether files written to the directory end up on the host, which requires that its parent is mounted in this container. A pod that
    /// started before the backup directory was configured lacks that mount, and its backups would vanish with the container.
    /// </summary>
    /// <exception cref="IOException">The mount table can't be read.</exception>
    public static bool Reach(string directory) => IsMounted(Path.GetDirectoryName(directory), HostPlatform.Current.Mounts());

    /// <summary>Whether a directory is on a network file system, such as NFS, SMB or CephFS.</summary>
    internal static bool IsShare(string directory) =>
        Directory.Exists(directory) && new DriveInfo(directory).DriveType == DriveType.Network;

    /// <param name="reaches">Whether a directory is mounted from the host (<see cref="Reach"/>).</param>
    /// <exception cref="IOException">The destination is a directory that the agent's pod does not mount yet.</exception>
    internal static void Require(BackupDestination destination, Func<string, bool> reaches)
    {
        if (destination.Directory is { } directory && !reaches(directory))
            throw new IOException($"{directory} becomes visible to the agent with the next revision");
    }

    internal static bool IsMounted(string? directory, IEnumerable<string> mounts) =>
        mounts.Any(mount => mount.Split(' ') is { Length: > MountPointField } fields && fields[MountPointField] == directory);
}
