using Cpctl.Api.Contract.Text;

namespace Cpctl.NodeLocal;

/// <param name="Kind">What was archived, such as etcd, membership.json or reset.</param>
/// <param name="Time">When it was archived, by this node's clock.</param>
/// <param name="Bytes">The total size of its files.</param>
public sealed record ArchivedEntry(string Path, string Kind, DateTimeOffset Time, long Bytes)
{
    /// <summary>Whether the entry may hold the only copy of some etcd data.</summary>
    public bool HoldsData => Kind.Contains("etcd", StringComparison.Ordinal) || Kind == "reset";

    /// <summary>
    /// The cluster and epoch (a number that each bootstrap, restore or recovery increases) that archived etcd data belongs to; null if they
    /// can't be read.
    /// </summary>
    public string? Origin { get; init; }

    /// <returns>The archived entry at the path; null if the path is not an entry, or is an incomplete one.</returns>
    internal static ArchivedEntry? TryRead(string path)
    {
        var name = System.IO.Path.GetFileName(path);
        return
            name.IndexOf('-', StringComparison.Ordinal) is > 0 and var dash
            && dash < name.Length - 1
            && !name.EndsWith(NodeFileArchiver.PartialSuffix, StringComparison.Ordinal)
            && !name.EndsWith(NodeFileArchiver.MovingSuffix, StringComparison.Ordinal)
            && !name.EndsWith(NodeArchiveStore.RemovingSuffix, StringComparison.Ordinal)
            && new FileInfo(path).LinkTarget is null
            && CompactTime.TryParseSeconds(name[..dash], out var time)
            ? new ArchivedEntry(path, KindOf(name[(dash + 1)..]), time, FileTreeRemoval.SizeOf(path))
            : null;
    }

    /// <summary>Returns an archived entry's kind: its name without the counter that distinguishes entries from the same second.</summary>
    private static string KindOf(string name) =>
        name.LastIndexOf('-') is > 0 and var dash && dash < name.Length - 1 && name[(dash + 1)..].All(char.IsAsciiDigit)
            ? name[..dash]
            : name;
}
