using System.Buffers.Binary;

namespace Cpctl.Etcd.Database;

/// <summary>
/// Writes a new, compact bbolt file sequentially, which <see cref="BoltWalker"/> and any etcd can read. Holds a few pages per tree level in
/// memory. Format: go.etcd.io/bbolt, version 2, without a freelist, as etcd writes it.
/// </summary>
internal sealed class BoltWriter
{
    private readonly Stream _output;
    private readonly BoltPageWriter _pages;
    private readonly List<(byte[] Name, ulong Root)> _buckets = [];
    private BoltTreeWriter? _tree;
    private byte[] _name = [];

    /// <param name="output">An empty, seekable stream.</param>
    public BoltWriter(Stream output, int pageSize)
    {
        _output = output;
        _pages = new BoltPageWriter(output, pageSize);
        output.Write(new byte[BoltMetaPageBuilder.Count * pageSize]);
    }

    /// <summary>Starts a bucket, which receives all following entries. Buckets may come in any order.</summary>
    public void Bucket(ReadOnlySpan<byte> name)
    {
        EndBucket();
        _name = name.ToArray();
        _tree = new BoltTreeWriter(_pages);
    }

    /// <exception cref="InvalidDataException">The key is not greater than the previous key.</exception>
    public void Add(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value) =>
        (_tree ?? throw new InvalidOperationException("no bucket has begun")).Add(key, value);

    /// <summary>Completes the file. The meta pages are written last, so an unfinished file cannot be opened.</summary>
    /// <exception cref="IOException">It can't be written.</exception>
    public void Finish()
    {
        EndBucket();
        var root = new BoltTreeWriter(_pages);
        Span<byte> header = stackalloc byte[BoltValueReader.BucketHeader];
        header.Clear();
        _buckets.Sort((one, other) => one.Name.AsSpan().SequenceCompareTo(other.Name));
        foreach (var (name, page) in _buckets)
        {
            BinaryPrimitives.WriteUInt64LittleEndian(header, page);
            root.Add(name, header, isBucket: true);
        }

        var start = root.Finish();
        _pages.Flush();
        _output.Position = 0;
        _output.Write(BoltMetaPageBuilder.Of(_pages.PageSize, start, _pages.Next));
    }

    private void EndBucket()
    {
        if (_tree is { } tree)
            _buckets.Add((_name, tree.Finish()));

        _tree = null;
    }
}
