using System.Runtime.InteropServices;
using System.Text;

namespace Cpctl.Etcd.Database;

/// <summary>
/// Finds the keys that currently exist by replaying the writes in etcd's bucket "key". Keeps only a hash and the last revision per key
/// (about 45 bytes, far less than etcd). Keys with the same hash (one chance in a million for ten million keys) count as one.
/// </summary>
internal sealed class LiveKeyStatisticsCollector
{
    private const int MaxLargestKeys = 10;
    private const string None = "-";
    private readonly ChunkedHashMap<ulong, LiveKeyEntry> _present = new();
    private readonly NameIndexTable _types = new();
    private readonly NameIndexTable _namespaces = new();
    private readonly Dictionary<ulong, (int Type, int Namespace)> _groups = [];

    public void Add(RevisionKey revision, StoredKeyValue pair)
    {
        var hash = Fnv1a.Hash(pair.Key);
        if (revision.IsDeletion)
        {
            _present.Remove(hash);
            return;
        }

        ref var present = ref _present.GetOrAdd(hash, out var exists);
        if (!exists)
            (present.Type, present.Namespace) = GroupOf(pair.Key);

        present.Bytes = pair.Key.Length + pair.ValueSize;
        present.Main = revision.Main;
        present.Sub = (int)Math.Min(revision.Sub, int.MaxValue);
    }

    public IReadOnlyList<KeySpaceUsage> Types() => Sum(_types, present => present.Type);

    public IReadOnlyList<KeySpaceUsage> Namespaces() => Sum(_namespaces, present => present.Namespace);

    /// <summary>Returns the largest keys, largest first. Their names are not kept in memory, so they are read from the file.</summary>
    public IReadOnlyList<LargeKey> Largest(BoltValueReader file)
    {
        var largest = new PriorityQueue<LiveKeyEntry, int>();
        foreach (var present in _present.Values)
        {
            if (largest.Count < MaxLargestKeys)
                largest.Enqueue(present, present.Bytes);
            else
                largest.EnqueueDequeue(present, present.Bytes);
        }

        var keys = new List<LargeKey>();
        foreach (var (present, bytes) in largest.UnorderedItems)
        {
            var revision = new RevisionKey(present.Main, present.Sub, IsDeletion: false);
            if (file.TryRead(DatabaseInspector.KeyBucket, revision.ToBytes()) is { } value)
                keys.Add(new LargeKey(Encoding.UTF8.GetString(StoredKeyValue.Parse(value).Key), bytes, present.Main));
        }

        return [.. keys.OrderByDescending(key => key.Bytes).ThenBy(key => key.Key, StringComparer.Ordinal)];
    }

    // Most keys share their type and namespace with an earlier key, so the result is cached by a hash of the parent path.
    private (int Type, int Namespace) GroupOf(ReadOnlySpan<byte> key)
    {
        if (!ResourceKey.IsDecidedByParent(key))
            return Parse(key);

        ref var group = ref CollectionsMarshal.GetValueRefOrAddDefault(
            _groups,
            Fnv1a.Hash(key[..key.LastIndexOf((byte)'/')]),
            out var exists
        );
        if (!exists)
            group = Parse(key);

        return group;
    }

    private (int Type, int Namespace) Parse(ReadOnlySpan<byte> key)
    {
        var resource = ResourceKey.Parse(key);
        return (_types.IndexOf(resource.Type), _namespaces.IndexOf(resource.Namespace ?? None));
    }

    private List<KeySpaceUsage> Sum(NameIndexTable names, Func<LiveKeyEntry, int> group)
    {
        var sums = new (long Keys, long Bytes)[names.Count];
        foreach (var present in _present.Values)
        {
            ref var sum = ref sums[group(present)];
            sum.Keys++;
            sum.Bytes += present.Bytes;
        }

        return
        [
            .. sums.Select((sum, index) => new KeySpaceUsage(names[index], sum.Keys, sum.Bytes))
                .Where(use => use.Keys > 0)
                .OrderByDescending(use => use.Bytes)
                .ThenBy(use => use.Name, StringComparer.Ordinal),
        ];
    }

    [StructLayout(LayoutKind.Auto)]
    private struct LiveKeyEntry
    {
        public long Main;
        public int Sub;
        public int Bytes;
        public int Type;
        public int Namespace;
    }

    private sealed class NameIndexTable
    {
        private readonly Dictionary<string, int> _indexes = new(StringComparer.Ordinal);
        private readonly List<string> _names = [];

        public int Count => _names.Count;

        public string this[int index] => _names[index];

        public int IndexOf(string name)
        {
            if (!_indexes.TryGetValue(name, out var index))
            {
                index = _names.Count;
                _indexes.Add(name, index);
                _names.Add(name);
            }

            return index;
        }
    }
}
