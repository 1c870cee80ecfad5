namespace Cpctl.Etcd.Database;

/// <summary>
/// The database of a running member as one read transaction sees it. The file's meta pages change with every write, so they come from the
/// start of a snapshot. All other pages come from the file: bbolt reuses none of them while that snapshot's transaction is open.
/// </summary>
/// <param name="start">The first bytes of the snapshot, at least both meta pages.</param>
public sealed class PinnedDatabase(ReadOnlyMemory<byte> start, IByteSource file) : IByteSource
{
    public long Length => file.Length;

    public int Read(Span<byte> buffer, long offset)
    {
        var read = file.Read(buffer, offset);
        if (offset < start.Length)
            start.Span.Slice((int)offset, Math.Min(read, start.Length - (int)offset)).CopyTo(buffer);
        return read;
    }
}
