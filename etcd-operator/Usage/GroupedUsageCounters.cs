using System.Text;
using Cpctl.Etcd.Database;

namespace Cpctl.Etcd.Usage;

/// <summary>Usage counters for each combination of writer, resource and namespace. Past a limit, new ones share counters.</summary>
internal sealed class GroupedUsageCounters
{
    internal const int MostGroups = 20_000;
    private const int LongestName = 100;
    private const string More = "(more)";

    private readonly List<UsageGroupKey> _groups = [];
    private readonly Dictionary<(string Writer, string Resource, string Namespace), int> _indexes = [];
    private readonly Dictionary<(ulong Parent, ulong Writer), int> _cache = [];

    public IReadOnlyList<UsageGroupKey> All => _groups;

    public int IndexOf(ReadOnlySpan<byte> key, ReadOnlySpan<byte> writer)
    {
        var id = (Fnv1a.Hash(ResourceKey.IsDecidedByParent(key) ? key[..key.LastIndexOf((byte)'/')] : key), Fnv1a.Hash(writer));
        if (_cache.TryGetValue(id, out var index))
            return index;

        var parsed = writer.SequenceEqual(StoredWriter.Unknown) && !key.StartsWith("/registry/"u8) ? Foreign(key) : ResourceKey.Parse(key);
        var name = (Writer: Encoding.UTF8.GetString(writer), Resource: parsed.Type, Namespace: parsed.Namespace ?? "-");
        if (_groups.Count >= MostGroups && !_indexes.ContainsKey(name))
            name.Namespace = More;
        if (_groups.Count >= MostGroups * 2 && !_indexes.ContainsKey(name))
            name = (More, More, More);
        if (!_indexes.TryGetValue(name, out index))
        {
            index = _groups.Count;
            _indexes.Add(name, index);
            _groups.Add(new UsageGroupKey(name.Writer, name.Resource, name.Namespace));
        }

        if (_cache.Count < MostGroups * 2)
            _cache.Add(id, index);
        return index;
    }

    /// <summary>Finds the writer and resource with the most bytes, and their largest namespace; null if nothing was counted.</summary>
    public WriterResourceUsage? Top() =>
        _groups
            .GroupBy(group => (group.Writer, group.Resource))
            .Select(same => new WriterResourceUsage(
                same.Key.Writer,
                same.Key.Resource,
                same.MaxBy(group => group.Bytes + group.OldBytes)!.Namespace,
                same.Sum(group => group.Bytes + group.OldBytes)
            ))
            .MaxBy(source => source.Bytes);

    public IReadOnlyList<UsageRow> By(Func<UsageGroupKey, string> name) =>
        [
            .. _groups
                .GroupBy(name, StringComparer.Ordinal)
                .Select(same => new UsageRow(
                    same.Key,
                    same.Sum(group => group.Objects),
                    same.Sum(group => group.Bytes),
                    same.Sum(group => group.OldBytes),
                    same.Sum(group => group.Rewrites)
                ))
                .OrderByDescending(row => row.Bytes + row.OldBytes)
                .ThenBy(row => row.Name, StringComparer.Ordinal),
        ];

    /// <summary>Groups a key of another etcd client, such as a network plugin, under the first two segments of its path.</summary>
    private static ResourceKey Foreign(ReadOnlySpan<byte> key)
    {
        var directories = Encoding.UTF8.GetString(key[..Math.Min(key.Length, LongestName)]).Split('/')[..^1];
        var name = string.Join('/', directories.Take(key.StartsWith("/"u8) ? 3 : 2));
        return name.Length > 0 ? new ResourceKey($"{name}/", null) : ResourceKey.Parse(key);
    }

    internal sealed record UsageGroupKey(string Writer, string Resource, string Namespace)
    {
        public long Objects { get; set; }

        public long Bytes { get; set; }

        public long OldBytes { get; set; }

        public long Rewrites { get; set; }
    }
}
