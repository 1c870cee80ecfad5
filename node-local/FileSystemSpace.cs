namespace Cpctl.NodeLocal;

/// <summary>The file system that a directory is on.</summary>
/// <param name="Id">Equal for two directories on the same file system, even through different mounts.</param>
/// <param name="Free">Bytes that are free.</param>
public sealed record FileSystemSpace(string Id, long Free)
{
    /// <summary>Bytes that cpctl leaves free on a disk that may hold etcd's data, because etcd stops on a full disk.</summary>
    public const long ReserveForEtcd = 500_000_000;

    private const int DeviceField = 2;
    private const int MountPointField = 4;

    /// <param name="path">If the path does not exist, its nearest existing parent is used.</param>
    /// <exception cref="IOException">The mount table or the free space can't be read.</exception>
    public static FileSystemSpace Of(string path) => new(DeviceOf(Existing(path), HostPlatform.Current.Mounts()), FreeIn(path));

    /// <summary>The free bytes alone, without the cost of reading the mount table.</summary>
    /// <inheritdoc cref="Of"/>
    public static long FreeIn(string path) => HostPlatform.Current.FreeBytes(Existing(path));

    /// <summary>
    /// The device (major:minor) of the mount that contains a path. Of two mounts at one point, the later one wins (proc_pid_mountinfo(5)).
    /// </summary>
    internal static string DeviceOf(string path, IEnumerable<string> mounts) =>
        (
            from mount in mounts
            let fields = mount.Split(' ')
            where fields.Length > MountPointField
            let point = fields[MountPointField].TrimEnd('/')
            where path == point || path.StartsWith(point + "/", StringComparison.Ordinal)
            orderby point.Length
            select fields[DeviceField]
        ).LastOrDefault() ?? "";

    internal static string Existing(string path)
    {
        path = Path.GetFullPath(path);
        while (!Directory.Exists(path))
            path = Path.GetDirectoryName(path)!;
        return path;
    }
}

/// <summary>How many bytes a file system lacks of the free space that cpctl reserves on it.</summary>
/// <param name="FileSystem">As in <see cref="FileSystemSpace.Id"/>.</param>
/// <param name="Bytes">The missing bytes; 0 or less if there is enough space.</param>
public sealed record DiskSpaceShortage(string FileSystem, long Bytes);
