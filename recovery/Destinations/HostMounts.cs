namespace Cpctl.Recovery.Destinations;

/// <summary>Which directories of the host a container sees.</summary>
public static class HostMounts
{
    private const int MountPointField = 4;

    /// <summary>
    /// Whether files written to the directory end up on the host, which requires that its parent is mounted in this container. A pod that
    /// started before the backup directory was configured lacks that mount, and its backups would vanish with the container.
    /// </summary>
    /// <exception cref="IOException">The mount table can't be read.</exception>
    public static bool Reach(string directory) => IsMounted(Path.GetDirectoryName(directory), File.ReadLines("/proc/self/mountinfo"));

    internal static bool IsMounted(string? directory, IEnumerable<string> mounts) =>
        mounts.Any(mount => mount.Split(' ') is { Length: > MountPointField } fields && fields[MountPointField] == directory);
}
