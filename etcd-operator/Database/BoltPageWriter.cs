using System.Buffers.Binary;

namespace Cpctl.Etcd.Database;

/// <summary>Numbers bbolt pages and writes them in order, on a second thread, because writing takes as long as building them.</summary>
/// <param name="pageSize">In bytes.</param>
internal sealed class BoltPageWriter(Stream output, int pageSize)
{
    private const int Batch = 1 << 19;

    private byte[] _filling = [];
    private byte[] _written = [];
    private int _filled;
    private Task _writing = Task.CompletedTask;

    public int PageSize => pageSize;

    /// <summary>The id of the next page to be written. The first two ids belong to the meta pages.</summary>
    public ulong Next { get; private set; } = BoltMetaPageBuilder.Count;

    /// <summary>The bytes that a page needs for this many elements and content bytes.</summary>
    public static long SizeOf(int elements, long content) => BoltPage.Header + ((long)elements * BoltPage.ElementSize) + content;

    /// <param name="content">Every element's key and value, in their order.</param>
    /// <returns>The page's number.</returns>
    /// <exception cref="IOException">It can't be written.</exception>
    public ulong Write(int kind, ReadOnlySpan<BoltElement> elements, ReadOnlySpan<byte> content)
    {
        var count = (int)((SizeOf(elements.Length, content.Length) + pageSize - 1) / pageSize);
        var page = Cleared(count * pageSize);
        BinaryPrimitives.WriteUInt64LittleEndian(page, Next);
        BinaryPrimitives.WriteUInt16LittleEndian(page[8..], (ushort)kind);
        BinaryPrimitives.WriteUInt16LittleEndian(page[10..], checked((ushort)elements.Length));
        BinaryPrimitives.WriteInt32LittleEndian(page[12..], count - 1);
        var at = BoltPage.Header + (elements.Length * BoltPage.ElementSize);
        content.CopyTo(page[at..]);
        for (var i = 0; i < elements.Length; i++)
        {
            // Compute where this element's header starts, because bbolt stores the key's position relative to it.
            var start = BoltPage.Header + (i * BoltPage.ElementSize);
            Write(page.Slice(start, BoltPage.ElementSize), kind, elements[i], at - start);
            at += elements[i].KeySize + elements[i].ValueSize;
        }

        var id = Next;
        Next += (ulong)count;
        return id;
    }

    /// <summary>Blocks until all pages are written to the output.</summary>
    /// <exception cref="IOException">The pages cannot be written.</exception>
    public void Flush()
    {
        WriteBatch();
        _writing.GetAwaiter().GetResult();
    }

    private void WriteBatch()
    {
        _writing.GetAwaiter().GetResult();
        var (batch, length) = (_filling, _filled);
        (_filling, _written, _filled) = (_written, batch, 0);
        _writing = Task.Run(() => output.Write(batch, 0, length));
    }

    private static void Write(Span<byte> place, int kind, BoltElement element, int distance)
    {
        if (kind == BoltPage.Branch)
        {
            BinaryPrimitives.WriteInt32LittleEndian(place, distance);
            BinaryPrimitives.WriteInt32LittleEndian(place[4..], element.KeySize);
            BinaryPrimitives.WriteUInt64LittleEndian(place[8..], element.Child);
            return;
        }

        BinaryPrimitives.WriteUInt32LittleEndian(place, element.IsBucket ? BoltPage.BucketElement : 0);
        BinaryPrimitives.WriteInt32LittleEndian(place[4..], distance);
        BinaryPrimitives.WriteInt32LittleEndian(place[8..], element.KeySize);
        BinaryPrimitives.WriteInt32LittleEndian(place[12..], element.ValueSize);
    }

    private Span<byte> Cleared(int length)
    {
        if (_filled > 0 && _filled + length > _filling.Length)
            WriteBatch();
        if (_filling.Length < length)
            _filling = new byte[Math.Max(length, Batch)];

        var page = _filling.AsSpan(_filled, length);
        _filled += length;
        page.Clear();
        return page;
    }
}
