using Cpctl.Etcd.Launch;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Host;

namespace Cpctl.Adoption.Nodes;

/// <summary>
/// Makes an installer's etcd data available to cpctl's etcd, which runs as root without capabilities in /var/lib/etcd, and gives it back.
/// The data never leaves its disk: /var/lib/etcd becomes a link to it. Every step is safe to repeat.
/// </summary>
/// <remarks>
/// The folder "etcd" of the <see cref="KubeadmFileTree"/> records the original state: a link to the data directory, and empty directories
/// with the original owners and modes. Without that folder, as in an ejection or in a tree of an earlier release, the steps do
/// nothing. The names are the whole format, so it has no version number: an entry with another meaning must get another name.
/// </remarks>
internal sealed class AdoptedEtcdData(NodePaths node)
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

    /// <summary>Records the data's place and owners in a tree that is being staged.</summary>
    public void Record(string directory, NodePaths staged)
    {
        var data = FileLocation.Real(directory);
        Mirror(data, staged.At("etcd/data"));
        Mirror(Path.Combine(data, Member), staged.At("etcd/member"));
        if (data == Standard || IsNested(data))
            Mirror(Standard, staged.At("etcd/standard"));
        AtomicLink.Point(staged.At("etcd/path"), data);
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
            AtomicLink.Point(node.EtcdDataDirectory, data);
        }
        else if (!Path.Exists(OwnMember))
        {
            // The agent closes /var/lib/etcd to all but its owner, and the old etcd must still get through it.
            FileOwner.Copy(data, Standard);
            AtomicLink.Point(OwnMember, Path.Combine(Path.GetFileName(data), Member));
        }
    }

    /// <summary>Gives the data to root, unless an etcd of another user still runs on it. cpctl's etcd waits for this.</summary>
    public void Take(IHost host)
    {
        if (Original is null)
            return;

        // The outermost directory is last, so that cpctl's etcd gets in only when it can open everything.
        var member = FileLocation.Real(OwnMember);
        string[] entries = [.. Entries(member), Path.GetDirectoryName(member)!, Standard];
        if (Array.TrueForAll(entries, entry => FileOwner.UserOf(entry) is null or 0))
            return;

        var users = host.FindProcesses("etcd").Select(process => FileOwner.UserOf(node.At($"proc/{process.Id}"))).Distinct().ToList();
        if (users is not [0] && new DataDirectory(Standard).IsInUse)
            return;

        foreach (var entry in entries)
            FileOwner.Keep(entry, 0);
    }

    /// <summary>Moves data from a subdirectory, such as Debian's /var/lib/etcd/default, to where cpctl's etcd opens it.</summary>
    public void Settle()
    {
        if (Original is { } data && FileLocation.IsLink(OwnMember) && FileLocation.TryExchange(OwnMember, Path.Combine(data, Member)))
            File.Delete(Path.Combine(data, Member));
    }

    /// <summary>Gives the present data its original place and owners. cpctl's etcd must have stopped.</summary>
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
            NodeDirectory.Ensure(data);
            if (FileLocation.IsLink(member))
                File.Delete(member);
            Directory.Move(OwnMember, member);
        }

        foreach (var entry in Entries(member))
            FileOwner.Copy(_tree.At("etcd/member"), entry);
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

    /// <summary>Gives a directory, which is created if it is missing, the owner and mode of another one, if that exists.</summary>
    private static void Mirror(string source, string target)
    {
        if (!Directory.Exists(source))
            return;

        NodeDirectory.Ensure(target, File.GetUnixFileMode(source));
        FileOwner.Copy(source, target);
    }
}
