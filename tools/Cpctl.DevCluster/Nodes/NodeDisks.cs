using Cpctl.DevCluster.Processes;

namespace Cpctl.DevCluster.Nodes;

/// <summary>
/// The disks of one node: folders of this machine mounted into its container. They outlive restarts of the container and are
/// removed with the node.
/// </summary>
public sealed class NodeDisks(string folder)
{
    private const string Containerd = "containerd";

    private static readonly (string Name, string Path)[] Mounts =
    [
        (Containerd, "/var/lib/containerd"),
        ("kubelet", "/var/lib/kubelet"),
        ("etcd", "/var/lib/etcd"),
        ("cpctl", "/var/lib/cpctl"),
        ("kubernetes", "/etc/kubernetes"),
    ];

    public string Folder { get; } = folder;

    /// <summary>Maps each folder on the host to its path on the node.</summary>
    internal IReadOnlyDictionary<string, string> BindMounts =>
        Mounts.ToDictionary(mount => Path.Combine(Folder, mount.Name), mount => mount.Path);

    /// <summary>The disks that snapshots copy: all but containerd's, whose content is recreated from images and manifests.</summary>
    private static IEnumerable<string> Copied => Mounts.Select(mount => mount.Name).Where(name => name != Containerd);

    /// <summary>Creates the disks. containerd's starts from the seed, if any; the others are empty or restored from saved disks.</summary>
    internal async Task CreateAsync(ContentSeed? seed, string? savedIn, CancellationToken cancellationToken)
    {
        await RemoveAsync(cancellationToken);
        Directory.CreateDirectory(Folder);
        if (seed is null)
            Directory.CreateDirectory(Path.Combine(Folder, Containerd));
        else
            await seed.LinkIntoAsync(Path.Combine(Folder, Containerd), cancellationToken);
        foreach (var name in Copied)
            Directory.CreateDirectory(Path.Combine(Folder, name));
        if (savedIn is not null)
            await RestoreAsync(savedIn, cancellationToken);
    }

    /// <summary>Returns the host path of a file on the node.</summary>
    /// <param name="path">A path on one of the node's disks.</param>
    public string Here(string path)
    {
        var mount = Mounts.FirstOrDefault(mount => path.StartsWith(mount.Path + "/", StringComparison.Ordinal));
        return mount.Path is null
            ? throw new ArgumentException($"{path} is on no disk of the node", nameof(path))
            : System.IO.Path.Combine(Folder, mount.Name, path[(mount.Path.Length + 1)..]);
    }

    /// <summary>Copies the disks to a folder; the node must be stopped.</summary>
    public Task SaveAsync(string target, CancellationToken cancellationToken = default) => CopyAsync(Folder, target, cancellationToken);

    /// <summary>Makes the disks what they were when they were saved; the node must be stopped.</summary>
    public Task RestoreAsync(string source, CancellationToken cancellationToken = default) => CopyAsync(source, Folder, cancellationToken);

    internal async Task RemoveAsync(CancellationToken cancellationToken) =>
        await new Command("rm", "-rf", "--one-file-system", Folder).OutputAsync(cancellationToken);

    private static async Task CopyAsync(string from, string to, CancellationToken cancellationToken)
    {
        Directory.CreateDirectory(to);
        foreach (var name in Copied)
        {
            var (source, target) = (Path.Combine(from, name), Path.Combine(to, name));
            await new Command("rm", "-rf", "--one-file-system", target).OutputAsync(cancellationToken);
            await new Command("cp", "-a", "--reflink=auto", source, target).OutputAsync(cancellationToken);
        }
    }
}
