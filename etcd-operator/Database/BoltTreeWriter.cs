using System.Buffers;
using System.Runtime.InteropServices;

namespace Cpctl.Etcd.Database;

/// <summary>Builds one bucket's B+ tree from entries in key order, writing leaves and branches as they fill.</summary>
internal sealed class BoltTreeWriter(BoltPageWriter sink)
{
    /// <summary>
    /// The minimum number of children that a branch page has room for. With room for four, spreading the children evenly gives every branch
    /// at least two. bbolt panics when it merges a branch with fewer.
    /// </summary>
    private const int FewestPlaces = 4;

    /// <summary>
    /// A leaf keeps growing into overflow pages until it has this many used bytes for each unused one. Otherwise large values would leave
    /// pages partly empty, and a restored database could be larger than its source and exceed etcd's quota.
    /// </summary>
    private const int UsedPerUnused = 16;

    private readonly List<BoltElement> _elements = [];
    private readonly ArrayBufferWriter<byte> _content = new();
    private readonly ArrayBufferWriter<byte> _last = new();

    /// <summary>The levels of the tree, starting with the leaves.</summary>
    private readonly List<BoltTreeLevel> _levels = [];

    /// <exception cref="InvalidDataException">The key is not greater than the previous key.</exception>
    /// <exception cref="IOException">A page can't be written.</exception>
    public void Add(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, bool isBucket = false)
    {
        if (_elements.Count > 0)
        {
            if (key.SequenceCompareTo(_last.WrittenSpan) <= 0)
                throw new InvalidDataException("the keys are not in order");

            var size = BoltPageWriter.SizeOf(_elements.Count, _content.WrittenCount);
            var unused = (sink.PageSize - (size % sink.PageSize)) % sink.PageSize;
            if (BoltPage.ElementSize + (long)key.Length + value.Length > unused && unused * UsedPerUnused <= size)
                EndLeaf();
        }

        _last.ResetWrittenCount();
        _last.Write(key);
        _elements.Add(new BoltElement(key.Length, value.Length, IsBucket: isBucket));
        _content.Write(key);
        _content.Write(value);
    }

    /// <returns>The page id of the B+ tree's root.</returns>
    /// <exception cref="IOException">A page can't be written.</exception>
    public ulong Finish()
    {
        EndLeaf();
        for (var height = 0; ; height++)
        {
            var level = _levels[height];
            if (height == _levels.Count - 1 && level.Pages is [var root])
                return root.Child;

            var places = PlacesFor(level);
            for (var branches = (level.Pages.Count + places - 1) / places; branches > 0; branches--)
                EndBranch(height, level.Pages.Count / branches);
        }
    }

    private void EndLeaf()
    {
        var first = _content.WrittenSpan[..(_elements.Count > 0 ? _elements[0].KeySize : 0)];
        AddPage(0, first, sink.Write(BoltPage.Leaf, CollectionsMarshal.AsSpan(_elements), _content.WrittenSpan));
        _elements.Clear();
        _content.ResetWrittenCount();
    }

    private void AddPage(int height, ReadOnlySpan<byte> firstKey, ulong page)
    {
        if (height == _levels.Count)
            _levels.Add(new BoltTreeLevel());

        var level = _levels[height];
        level.Pages.Add(new BoltElement(firstKey.Length, 0, page));
        level.Keys.AddRange(firstKey);
        level.LongestKey = Math.Max(level.LongestKey, firstKey.Length);

        // Hold back enough child pages to fill one B+ tree branch page, so that the level's last branch is not left with too few.
        var places = PlacesFor(level);
        if (level.Pages.Count >= 2 * places)
            EndBranch(height, places);
    }

    private void EndBranch(int height, int count)
    {
        var level = _levels[height];
        var children = CollectionsMarshal.AsSpan(level.Pages)[..count];
        var size = 0;
        foreach (var child in children)
            size += child.KeySize;

        var keys = CollectionsMarshal.AsSpan(level.Keys)[..size];
        AddPage(height + 1, keys[..children[0].KeySize], sink.Write(BoltPage.Branch, children, keys));
        level.Pages.RemoveRange(0, count);
        level.Keys.RemoveRange(0, size);
    }

    private int PlacesFor(BoltTreeLevel level) =>
        Math.Max(FewestPlaces, (sink.PageSize - BoltPage.Header) / (BoltPage.ElementSize + level.LongestKey));

    /// <summary>The pages of one tree level that have no parent branch yet.</summary>
    private sealed class BoltTreeLevel
    {
        public List<BoltElement> Pages { get; } = [];

        /// <summary>The first key of each page, concatenated.</summary>
        public List<byte> Keys { get; } = [];

        public int LongestKey { get; set; }
    }
}

/// <summary>An entry of a page that is written: in a leaf a key with its value, in a branch a key with its page.</summary>
/// <param name="KeySize">In bytes; keys and values follow each other in the page's content.</param>
/// <param name="ValueSize">In bytes; 0 in a branch.</param>
/// <param name="Child">The child page of a branch element.</param>
/// <param name="IsBucket">The value is a bucket's header.</param>
internal readonly record struct BoltElement(int KeySize, int ValueSize, ulong Child = 0, bool IsBucket = false);
