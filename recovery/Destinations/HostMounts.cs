namespace Cpctl.Recovery.Destinations;

/// <summary>Which directories of the host a container sees.</summary>
public static class HostMounts
{
    private const int MountPointField = 4;

    /// <summary>
    /// Whether writes to a directory reach the host, that is, its parent is mounted here. A pod started before the destination was
    /// configured would write into its own container and lose the bundle with it.
    /// </summary>
    /// <exception cref="IOException">The mount table can't be read.</exception>
    public static bool Reach(string directory) => IsMounted(Path.GetDirectoryName(directory), File.ReadLines("/proc/self/mountinfo"));

    internal static bool IsMounted(string? directory, IEnumerable<string> mounts) =>
        mounts.Any(mount => mount.Split(' ') is { Length: > MountPointField } fields && fields[MountPointField] == directory);
}
