using System.Runtime.InteropServices;

namespace Cpctl.Etcd.Database;

/// <summary>
/// A hash table that saves memory when it holds a value for each key of an etcd database. It grows in chunks that are never copied, whereas
/// a Dictionary doubles its arrays and, counting the discarded ones, uses up to four times the size of its content.
/// </summary>
internal sealed class ChunkedHashMap<TKey, TValue>
    where TKey : struct, IEquatable<TKey>
    where TValue : struct
{
    private const int PartSize = 1024;

    /// <summary>The null link. Entries are numbered from 1, so that a zeroed array holds only null links.</summary>
    private const int Nowhere = 0;

    private readonly List<Entry[]> _parts = [];
    private int[] _chains = new int[PartSize];
    private int _places;
    private int _free;

    public int Count { get; private set; }

    public IEnumerable<TValue> Values
    {
        get
        {
            for (var place = 1; place <= _places; place++)
            {
                if (At(place).IsUsed)
                    yield return At(place).Value;
            }
        }
    }

    public bool TryGetValue(TKey key, out TValue value)
    {
        var place = LinkTo(key);
        value = place == Nowhere ? default : At(place).Value;
        return place != Nowhere;
    }

    /// <summary>Returns a reference to the key's value; a new key starts with the default value.</summary>
    public ref TValue GetOrAdd(TKey key, out bool exists)
    {
        if (Count > _chains.Length * 2L)
            Rehash();

        ref var link = ref LinkTo(key);
        exists = link != Nowhere;
        if (!exists)
        {
            link = Take();
            At(link) = new Entry { Key = key, IsUsed = true };
            Count++;
        }

        return ref At(link).Value;
    }

    public void Remove(TKey key)
    {
        ref var link = ref LinkTo(key);
        var place = link;
        if (place == Nowhere)
            return;

        link = At(place).Next;
        At(place) = new Entry { Next = _free };
        _free = place;
        Count--;
    }

    private ref Entry At(int place) => ref _parts[(place - 1) / PartSize][(place - 1) % PartSize];

    private ref int ChainOf(TKey key) => ref _chains[HashCode.Combine(key) & (_chains.Length - 1)];

    /// <summary>Returns the link that points to the key's entry, or the null link at the end of its chain when the key is absent.</summary>
    private ref int LinkTo(TKey key)
    {
        ref var link = ref ChainOf(key);
        while (link != Nowhere && !At(link).Key.Equals(key))
            link = ref At(link).Next;

        return ref link;
    }

    private int Take()
    {
        if (_free is not Nowhere and var place)
        {
            _free = At(place).Next;
            return place;
        }

        if (_places % PartSize == 0)
            _parts.Add(new Entry[PartSize]);

        return ++_places;
    }

    private void Rehash()
    {
        _chains = new int[_chains.Length * 2];
        for (var place = 1; place <= _places; place++)
        {
            ref var entry = ref At(place);
            if (!entry.IsUsed)
                continue;

            ref var chain = ref ChainOf(entry.Key);
            entry.Next = chain;
            chain = place;
        }
    }

    [StructLayout(LayoutKind.Auto)]
    private struct Entry
    {
        public TKey Key;
        public TValue Value;
        public int Next;
        public bool IsUsed;
    }
}
