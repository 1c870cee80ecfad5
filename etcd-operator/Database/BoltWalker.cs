using System.Buffers.Binary;

namespace Cpctl.Etcd.Database;

/// <summary>
/// Walks a whole bbolt file once, in key order, with the checks of bbolt's own tool: every page has the right id and is referenced once,
/// its keys are ordered and within its parent's bounds, and the freelist names all unused pages. Damaged pages are recorded and skipped.
/// </summary>
internal sealed class BoltWalker
{
    private readonly IByteSource _file;
    private readonly BoltMeta _meta;
    private readonly IBoltVisitor _visitor;
    private readonly DatabaseDamageCollector _damage;
    private readonly BoltPageReader _pages;
    private readonly PageIdBitSet _met;
    private readonly byte[][] _buffers = new byte[BoltValueReader.DeepestTree * 2][];
    private readonly ulong _last;

    public BoltWalker(IByteSource file, BoltMeta meta, IBoltVisitor visitor, DatabaseDamageCollector damage)
    {
        _file = file;
        _meta = meta;
        _visitor = visitor;
        _damage = damage;
        _pages = new BoltPageReader(file, meta);
        _last = Math.Min(meta.Pages, (ulong)(file.Length / meta.PageSize));
        _met = new PageIdBitSet(_last);
        Array.Fill(_buffers, []);
    }

    /// <summary>The number of pages in use, including the two meta pages and the freelist.</summary>
    public ulong PagesInUse => _met.Count;

    public void Run(CancellationToken cancellationToken)
    {
        if (_last < _meta.Pages)
            _damage.Add($"the file ends after {_file.Length} bytes; the database has {_meta.Pages} pages of {_meta.PageSize} bytes");

        for (var page = 0UL; page < Math.Min(2, _last); page++)
            _met.Add(page);

        Root(_meta.Root, 0, cancellationToken);
        if (_meta.FreeList != BoltMeta.NoFreeList)
            CheckFreeList();
    }

    // Walks the root bucket, whose values point to the root pages of all other buckets.
    private void Root(ulong id, int depth, CancellationToken cancellationToken)
    {
        try
        {
            var page = Take(id, depth);
            for (var i = 0; i < page.Count; i++)
            {
                if (page.Kind == BoltPage.Branch)
                {
                    Root(page.Child(i), depth + 1, cancellationToken);
                }
                else if (!page.IsBucket(i) || page.LeafValue(i).Length < BoltValueReader.BucketHeader)
                {
                    _damage.AddPage(id, $"entry {i} should be a bucket");
                }
                else
                {
                    _visitor.Bucket(page.LeafKey(i));
                    Bucket(id, page.LeafValue(i), depth + 1, cancellationToken);
                }
            }
        }
        catch (Exception e) when (e is InvalidDataException or IOException)
        {
            _damage.AddPage(id, e.Message);
        }
    }

    private void Bucket(ulong holder, ReadOnlySpan<byte> value, int depth, CancellationToken cancellationToken)
    {
        var root = BinaryPrimitives.ReadUInt64LittleEndian(value);
        if (root != 0)
        {
            Tree(root, [], [], depth, cancellationToken);
            return;
        }

        var inline = new BoltPage(value[BoltValueReader.BucketHeader..]);
        if (inline.Kind != BoltPage.Leaf)
            throw new InvalidDataException("a bucket inside it is of an unknown kind");

        Entries(holder, inline, [], []);
    }

    /// <param name="low">The inclusive lower bound of the keys.</param>
    /// <param name="high">The exclusive upper bound of the keys; empty for none.</param>
    private void Tree(ulong id, ReadOnlySpan<byte> low, ReadOnlySpan<byte> high, int depth, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        try
        {
            var page = Take(id, depth, isBrief: true);
            if (page.Kind == BoltPage.Leaf)
            {
                Entries(id, page, low, high);
                return;
            }

            for (var i = 0; i < page.Count; i++)
            {
                var isLast = i == page.Count - 1;
                if (!isLast && page.BranchKey(i).SequenceCompareTo(page.BranchKey(i + 1)) >= 0)
                    _damage.AddPage(id, $"keys {i} and {i + 1} are not in order");

                Tree(page.Child(i), page.BranchKey(i), isLast ? high : page.BranchKey(i + 1), depth + 1, cancellationToken);
            }
        }
        catch (Exception e) when (e is InvalidDataException or IOException)
        {
            _damage.AddPage(id, e.Message);
        }
    }

    private void Entries(ulong id, BoltPage page, ReadOnlySpan<byte> low, ReadOnlySpan<byte> high)
    {
        ReadOnlySpan<byte> before = [];
        for (var i = 0; i < page.Count; i++)
        {
            var key = page.LeafKey(i);
            if (i == 0 ? key.SequenceCompareTo(low) < 0 : key.SequenceCompareTo(before) <= 0)
                _damage.AddPage(id, $"the key of entry {i} is not in order");

            before = key;
            try
            {
                _visitor.Entry(key, page.LeafValue(i));
            }
            catch (InvalidDataException e)
            {
                _damage.AddPage(id, $"entry {i}: {e.Message}");
            }
        }

        if (page.Count > 0 && !high.IsEmpty && before.SequenceCompareTo(high) >= 0)
            _damage.AddPage(id, "its last key belongs to the page after it");
    }

    private BoltPage Take(ulong id, int depth, bool isBrief = false)
    {
        if (depth >= _buffers.Length)
            throw new InvalidDataException("it lies deeper than any tree grows");

        // Mark this page as used, but not yet its overflow pages: their count in the page header may be damaged.
        Claim(id, 1);
        var page = isBrief ? _pages.ReadTransient(id, ref _buffers[depth]) : _pages.Read(id, ref _buffers[depth]);
        Claim(id + 1, page.Overflow);
        return page.Kind is BoltPage.Leaf || (page.Kind is BoltPage.Branch && page.Count > 0)
            ? page
            : throw new InvalidDataException("it is neither a branch nor a leaf");
    }

    private void Claim(ulong first, ulong count)
    {
        if (count > _last || first > _last - count)
            throw new InvalidDataException($"it reaches beyond the {_last} pages there are");

        for (var page = first; page < first + count; page++)
        {
            if (!_met.Add(page))
            {
                throw new InvalidDataException(
                    page == first ? "it is used in two places" : $"page {page}, which continues it, is used in two places"
                );
            }
        }
    }

    private void CheckFreeList()
    {
        try
        {
            Claim(_meta.FreeList, 1);
            var page = _pages.Read(_meta.FreeList, ref _buffers[0]);
            Claim(_meta.FreeList + 1, page.Overflow);
            new FreeListCheck(_met, _last, _damage).Run(page);
        }
        catch (Exception e) when (e is InvalidDataException or IOException)
        {
            _damage.AddPage(_meta.FreeList, $"the list of free pages: {e.Message}");
        }
    }
}
