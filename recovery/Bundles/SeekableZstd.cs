using System.Buffers.Binary;
using Cpctl.Etcd.Database;
using Cpctl.Recovery.Age;
using ZstdSharp;

namespace Cpctl.Recovery.Bundles;

/// <summary>
/// Random access to the archive of a compressed bundle, so that its database can be read without a plaintext copy on disk. The format is
/// zstd's seekable one (contrib/seekable_format): independent frames, then a table of their sizes that zstd itself skips. Not thread-safe.
/// </summary>
internal sealed class SeekableZstd : ChunkReader, IDisposable
{
    /// <summary>The uncompressed size of every zstd frame but the last; small, because database pages are read in random order.</summary>
    public const int FrameBytes = 1 << 16;

    public const uint TableMagic = 0x184D2A5E;
    public const uint FooterMagic = 0x8F92EAB1;
    public const int EntryBytes = 8;
    public const int FooterBytes = 9;

    private readonly IByteSource _file;
    private readonly Decompressor _decompressor = new();
    private readonly byte[] _frame = new byte[Compressor.GetCompressBound(FrameBytes)];

    /// <summary>The offset of each frame, followed by the end offset of the last one.</summary>
    private readonly List<long> _starts = [0];

    /// <exception cref="BundleException">The seek table, which lists the frames' sizes, is missing or damaged.</exception>
    public SeekableZstd(IByteSource file)
        : base(FrameBytes)
    {
        _file = file;
        var table = Table(file);
        for (var at = 0; at < table.Length; at += EntryBytes)
        {
            var stored = BinaryPrimitives.ReadUInt32LittleEndian(table.AsSpan(at));
            var plain = BinaryPrimitives.ReadUInt32LittleEndian(table.AsSpan(at + sizeof(uint)));
            if (stored > _frame.Length || plain > FrameBytes || Length % FrameBytes != 0 || plain == 0)
                throw NotSeekable();

            _starts.Add(_starts[^1] + stored);
            Length += plain;
        }
    }

    public static bool IsCompressed(IByteSource file)
    {
        Span<byte> head = stackalloc byte[UnsupportedFileFormat.HeadBytes];
        return UnsupportedFileFormat.Of(head[..file.Read(head, 0)]) == UnsupportedFileFormat.Zstd;
    }

    public void Dispose() => _decompressor.Dispose();

    private static byte[] Table(IByteSource file)
    {
        Span<byte> footer = stackalloc byte[FooterBytes];
        if (file.Length < FooterBytes || file.Read(footer, file.Length - FooterBytes) != FooterBytes)
            throw NotSeekable();

        var size = (long)BinaryPrimitives.ReadUInt32LittleEndian(footer) * EntryBytes;
        if (
            footer[4] != 0
            || BinaryPrimitives.ReadUInt32LittleEndian(footer[5..]) != FooterMagic
            || size > Math.Min(file.Length - FooterBytes, 1 << 24)
        )
        {
            throw NotSeekable();
        }

        var table = new byte[size];
        file.Read(table, file.Length - FooterBytes - size);
        return table;
    }

    private static BundleException NotSeekable() => new("it is compressed, and the table of its frames is missing or damaged");

    protected override void ReadChunk(long index, Span<byte> content)
    {
        var start = _starts[(int)index];
        var frame = _frame.AsSpan(0, (int)(_starts[(int)index + 1] - start));
        try
        {
            if (_decompressor.Unwrap(frame[.._file.Read(frame, start)], content) != content.Length)
                throw new BundleException($"its compressed frame at byte {start} is too short");
        }
        catch (ZstdException e)
        {
            throw new BundleException($"its compressed frame at byte {start} is damaged: {e.Message}", e);
        }
    }
}
