using Cpctl.Etcd.Launch;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Host;

namespace Cpctl.Adoption.Nodes;

/// <summary>
/// Hands another installer's etcd data over to cpctl's etcd, and back on a rollback. cpctl's etcd runs as root without capabilities and
/// uses /var/lib/etcd, which becomes a link to the data, so the data stays on its disk. Every step is safe to repeat.
/// </summary>
/// <remarks>
/// The folder "etcd" of the <see cref="KubeadmFileTree"/> records the original state: a link to the data directory, and empty directories
/// with the original owners and modes. Without that folder (in an ejection, or if an earlier release saved the files), the steps do
/// nothing. The format is just these entry names and has no version number, so an entry whose meaning changes needs a new name.
/// </remarks>
internal sealed class EtcdDataDirectoryAdopter(NodePaths node)
{
    private const string Member = "member";

    private static readonly string[] Folders = [Member, $"{Member}/snap", $"{Member}/wal"];

    private static readonly EnumerationOptions Below = new()
    {
        RecurseSubdirectories = true,
        AttributesToSkip = FileAttributes.ReparsePoint,
    };

    private readonly NodePaths _tree = new(node.KubeadmFilesDirectory);

    /// <summary>The directory that cpctl's pods mount.</summary>
    private string Standard => FileLocation.Real(node.EtcdDataDirectory);

    private string OwnMember => Path.Combine(Standard, Member);

    private string? Original => new FileInfo(_tree.At("etcd/path")).LinkTarget;

    /// <summary>Returns why cpctl's etcd can't use this data directory; null if it can.</summary>
    public string? Obstacle(string directory)
    {
        var data = FileLocation.Real(directory);
        if (Folders.Select(name => Path.Combine(data, name)).FirstOrDefault(FileLocation.IsLink) is { } link)
            return $"{link} is a link, which etcd's pod can't follow: replace it by a bind mount";
        if (data == Standard)
            return null;
        if (IsNested(data))
        {
            return Path.GetDirectoryName(data) != Standard || FileLocation.IsOwnFileSystem(data) || Path.Exists(OwnMember)
                ? $"etcd's data can't move from {data} to {OwnMember}: stop etcd, and make {Standard} its data directory"
                : null;
        }

        var own = node.EtcdDataDirectory;
        var isEmpty = Directory.Exists(own) && !FileLocation.IsLink(own) && !Directory.EnumerateFileSystemEntries(own).Any();
        return !Path.Exists(own) || (isEmpty && !FileLocation.IsOwnFileSystem(own))
            ? null
            : $"etcd's data is in {data}, and cpctl needs {own} for a link to it: unmount {own}, or move it away";
    }

    /// <summary>Records the data directory's path, owners and modes in the backup of kubeadm's files that is being staged.</summary>
    public void Record(string directory, NodePaths staged)
    {
        var data = FileLocation.Real(directory);
        Mirror(data, staged.At("etcd/data"));
        Mirror(Path.Combine(data, Member), staged.At("etcd/member"));
        if (data == Standard || IsNested(data))
            Mirror(Standard, staged.At("etcd/standard"));
        AtomicSymlink.Point(staged.At("etcd/path"), data);
    }

    /// <summary>Makes the data appear in /var/lib/etcd, while the old etcd still runs on it.</summary>
    public void Link()
    {
        if (Original is not { } data || data == Standard)
            return;

        if (!IsNested(data))
        {
            if (Directory.Exists(node.EtcdDataDirectory))
                Directory.Delete(node.EtcdDataDirectory);
            AtomicSymlink.Point(node.EtcdDataDirectory, data);
        }
        else if (!Path.Exists(OwnMember))
        {
            // Make the old etcd's user own /var/lib/etcd: the agent restricts it to its owner, and the old etcd's data is inside it.
            FileOwnerSetter.Copy(data, Standard);
            AtomicSymlink.Point(OwnMember, Path.Combine(Path.GetFileName(data), Member));
        }
    }

    /// <summary>Makes root the data's owner, unless another user's etcd still uses the data. cpctl's etcd waits for this change.</summary>
    public void Take(IHost host)
    {
        if (Original is null)
            return;

        // Change the outermost directory last, so that cpctl's etcd gains access only when it can open every file.
        var member = FileLocation.Real(OwnMember);
        string[] entries = [.. Entries(member), Path.GetDirectoryName(member)!, Standard];
        if (Array.TrueForAll(entries, entry => FileOwnerSetter.UserOf(entry) is null or 0))
            return;

        var users = host.FindProcesses("etcd").Select(process => FileOwnerSetter.UserOf(node.At($"proc/{process.Id}"))).Distinct().ToList();
        if (users is not [0] && new DataDirectoryValidator(Standard).IsInUse)
            return;

        foreach (var entry in entries)
            FileOwnerSetter.Keep(entry, 0);
    }

    /// <summary>Moves data from a subdirectory, such as Debian's /var/lib/etcd/default, to where cpctl's etcd opens it.</summary>
    public void Settle()
    {
        if (Original is { } data && FileLocation.IsLink(OwnMember) && FileLocation.TryExchange(OwnMember, Path.Combine(data, Member)))
            File.Delete(Path.Combine(data, Member));
    }

    /// <summary>Moves the current etcd data back to its original path, and restores its owners. cpctl's etcd must have stopped.</summary>
    public void GiveBack()
    {
        if (Original is not { } data)
            return;

        var member = Path.Combine(data, Member);
        if (IsNested(data) && FileLocation.IsLink(OwnMember))
        {
            File.Delete(OwnMember);
        }
        else if (IsNested(data) && Directory.Exists(OwnMember))
        {
            DirectoryCreator.Ensure(data);
            if (FileLocation.IsLink(member))
                File.Delete(member);
            Directory.Move(OwnMember, member);
        }

        foreach (var entry in Entries(member))
            FileOwnerSetter.Copy(_tree.At("etcd/member"), entry);
        Mirror(_tree.At("etcd/data"), data);
        Mirror(_tree.At("etcd/standard"), Standard);
    }

    /// <summary>Removes the link /var/lib/etcd if the adoption made it.</summary>
    public void Unlink()
    {
        if (Original is not null && !Directory.Exists(_tree.At("etcd/standard")) && FileLocation.IsLink(node.EtcdDataDirectory))
            File.Delete(node.EtcdDataDirectory);
    }

    private bool IsNested(string data) => data.StartsWith($"{Standard}/", StringComparison.Ordinal);

    /// <summary>Lists the files below a directory, then the directories, and last the directory itself.</summary>
    private static string[] Entries(string directory) =>
        Directory.Exists(directory)
            ? [.. Directory.EnumerateFileSystemEntries(directory, "*", Below).OrderBy(Directory.Exists), directory]
            : [];

    /// <summary>Copies the source directory's owner and mode to the target, creating it if needed. Skips a missing source.</summary>
    private static void Mirror(string source, string target)
    {
        if (!Directory.Exists(source))
            return;

        DirectoryCreator.Ensure(target, File.GetUnixFileMode(source));
        FileOwnerSetter.Copy(source, target);
    }
}
