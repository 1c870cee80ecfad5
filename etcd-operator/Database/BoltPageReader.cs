namespace Cpctl.Etcd.Database;

/// <summary>
/// Reads pages by id, and reads ahead while access is sequential, as most of a walk in key order is. Holds only the read-ahead window and
/// one page with its overflow pages in memory.
/// </summary>
internal sealed class BoltPageReader(IByteSource file, BoltMeta meta)
{
    private const int LargestWindow = 256 * 1024;

    /// <summary>
    /// The size limit of a page with its overflow pages, so that a damaged length cannot exhaust memory. By default etcd rejects requests
    /// above 1.5 MiB.
    /// </summary>
    private const long LargestRun = 64 * 1024 * 1024;

    private byte[] _window = [];
    private long _windowAt;
    private int _windowLength;
    private int _reach = meta.PageSize;

    /// <param name="buffer">Holds the page; replaced by a larger one when needed.</param>
    /// <exception cref="InvalidDataException">The page does not exist, or its header has another id.</exception>
    public BoltPage Read(ulong id, scoped ref byte[] buffer) => Read(id, ref buffer, isBrief: false);

    /// <summary>Reads a page without copying it if it is a leaf, as nearly all are. A leaf is valid only until the next read.</summary>
    /// <exception cref="InvalidDataException">The page does not exist, or its header has another id.</exception>
    public BoltPage ReadTransient(ulong id, scoped ref byte[] buffer) => Read(id, ref buffer, isBrief: true);

    private BoltPage Read(ulong id, scoped ref byte[] buffer, bool isBrief)
    {
        if (id >= (ulong)(file.Length / meta.PageSize))
            throw new InvalidDataException("the file ends before it");

        var offset = (long)id * meta.PageSize;
        if (
            isBrief
            && Window(offset, meta.PageSize) is var inside
            && inside.Length >= meta.PageSize
            && new BoltPage(inside) is { Kind: BoltPage.Leaf } leaf
            && leaf.Id == id
            && (leaf.Overflow + 1L) * meta.PageSize is var run
            && run <= inside.Length
        )
        {
            return new BoltPage(inside[..(int)run]);
        }

        Fill(ref buffer, offset, meta.PageSize, 0);
        var first = new BoltPage(buffer.AsSpan(0, meta.PageSize));
        if (first.Id != id)
            throw new InvalidDataException($"page {first.Id} stands in its place");

        var length = (first.Overflow + 1L) * meta.PageSize;
        if (length > LargestRun || offset + length > file.Length)
            throw new InvalidDataException($"it says that {first.Overflow} pages continue it, and the file ends before");

        Fill(ref buffer, offset, (int)length, meta.PageSize);
        return new BoltPage(buffer.AsSpan(0, (int)length));
    }

    private void Fill(ref byte[] buffer, long offset, int length, int have)
    {
        if (buffer.Length < length)
            Array.Resize(ref buffer, length);

        while (have < length)
        {
            var inside = Window(offset + have, length - have);
            if (inside.IsEmpty)
                throw new InvalidDataException("the file ends within it");

            inside = inside[..Math.Min(inside.Length, length - have)];
            inside.CopyTo(buffer.AsSpan(have));
            have += inside.Length;
        }
    }

    private ReadOnlySpan<byte> Window(long offset, int wanted)
    {
        var end = _windowAt + _windowLength;
        if (offset < _windowAt || offset >= end)
        {
            var isClose = offset >= end && offset - end <= _reach;
            _reach = Math.Clamp(Math.Max(isClose ? _reach * 2 : meta.PageSize, wanted), meta.PageSize, LargestWindow);
            _windowLength = 0;
            if (_window.Length < _reach)
                _window = new byte[_reach];

            _windowLength = file.Read(_window.AsSpan(0, _reach), offset);
            _windowAt = offset;
        }

        return _window.AsSpan((int)(offset - _windowAt), _windowLength - (int)(offset - _windowAt));
    }
}
