namespace Cpctl.ApiModel;

/// <summary>A cluster's committed keys, and their changes since the last compaction. Each change has a revision of its own.</summary>
public sealed class KeyStore
{
    private readonly Dictionary<string, StoredValue> _values = new(StringComparer.Ordinal);
    private readonly SortedSet<string> _keys = new(StringComparer.Ordinal);
    private readonly List<StoreChange> _history = [];

    public Action<StoreChange>? Changed { get; set; }

    public long Revision { get; private set; } = 1;

    /// <summary>The oldest revision that can be read; zero before the first compaction.</summary>
    public long Compacted { get; private set; }

    /// <summary>The size of the current values and of their history.</summary>
    public long Bytes { get; private set; }

    public static KeyStore Restored(long revision, IEnumerable<StoredValue> values)
    {
        var store = new KeyStore { Revision = revision, Compacted = revision };
        foreach (var value in values)
        {
            store._values.Add(value.Key, value);
            store._keys.Add(value.Key);
            store.Bytes += value.Value.Length;
        }

        return store;
    }

    public static bool IsBetween(string key, string first, string end) =>
        string.CompareOrdinal(key, first) >= 0 && string.CompareOrdinal(key, end) < 0;

    public StoredValue? Get(string key) => _values.GetValueOrDefault(key);

    /// <summary>Returns a copy in ordinal order, so the caller may write while it enumerates.</summary>
    public IEnumerable<StoredValue> Range(string prefix) => Between(prefix, prefix + char.MaxValue, Revision);

    /// <summary>Returns the keys of a range, without its end, as they were at a revision.</summary>
    public List<StoredValue> Between(string first, string end, long revision)
    {
        bool Covers(string key) => IsBetween(key, first, end);
        List<StoredValue> now = Covers(first) ? [.. _keys.GetViewBetween(first, end).Where(Covers).Select(key => _values[key])] : [];
        if (revision >= Revision)
            return now;

        var earlier = Since(revision).Where(change => Covers(change.Key)).DistinctBy(change => change.Key, StringComparer.Ordinal);
        return
        [
            .. now.Where(value => value.ModRevision <= revision)
                .Concat(earlier.Select(change => change.Before).OfType<StoredValue>())
                .OrderBy(value => value.Key, StringComparer.Ordinal),
        ];
    }

    public StoredValue Put(string key, byte[] value, long lease = 0)
    {
        var before = Get(key);
        Revision++;
        var now = _values[key] = new(key, value, before?.CreateRevision ?? Revision, Revision, (before?.Version ?? 0) + 1, lease);
        _keys.Add(key);
        Bytes += value.Length;
        Record(new StoreChange(Revision, key, now, before));
        return now;
    }

    public void Delete(string key)
    {
        if (!_values.Remove(key, out var before))
            return;

        _keys.Remove(key);
        Record(new StoreChange(++Revision, key, null, before));
    }

    /// <summary>Returns a copy of the changes after a revision. It lacks some if the revision is below <see cref="Compacted"/>.</summary>
    public IEnumerable<StoreChange> Since(long revision) => _history[CountUpTo(revision)..];

    public void Compact(long revision)
    {
        Compacted = Math.Clamp(revision, Compacted, Revision);
        var dropped = CountUpTo(Compacted);
        Bytes -= _history.Take(dropped).Sum(change => (long)(change.Before?.Value.Length ?? 0));
        _history.RemoveRange(0, dropped);
    }

    private int CountUpTo(long revision) => (int)Math.Clamp(_history.Count - (Revision - revision), 0, _history.Count);

    private void Record(StoreChange change)
    {
        _history.Add(change);
        Changed?.Invoke(change);
    }
}

/// <summary>One version of a key.</summary>
public sealed record StoredValue(string Key, byte[] Value, long CreateRevision, long ModRevision, long Version, long Lease)
{
    /// <summary>The API server's cache of the decoded value.</summary>
    public object? Parsed { get; set; }
}

/// <param name="Now">Null for a deletion.</param>
/// <param name="Before">Null for a creation.</param>
public sealed record StoreChange(long Revision, string Key, StoredValue? Now, StoredValue? Before);
