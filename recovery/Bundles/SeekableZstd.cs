using System.Buffers.Binary;
using Cpctl.Etcd.Database;
using ZstdSharp;

namespace Cpctl.Recovery.Bundles;

/// <summary>
/// Random access to the archive of a compressed bundle, so that its database can be read without a plaintext copy on disk. The format is
/// zstd's seekable one (contrib/seekable_format): independent frames, then a table of their sizes that zstd itself skips. Not thread-safe.
/// </summary>
internal sealed class SeekableZstd : IByteSource, IDisposable
{
    /// <summary>The content of every frame but the last. A database is read page by page, and not in the order of the file.</summary>
    public const int FrameBytes = 1 << 16;

    public const uint TableMagic = 0x184D2A5E;
    public const uint FooterMagic = 0x8F92EAB1;
    public const int EntryBytes = 8;
    public const int FooterBytes = 9;

    private const int Kept = 64;

    private readonly IByteSource _file;
    private readonly Decompressor _decompressor = new();
    private readonly byte[] _frame = new byte[Compressor.GetCompressBound(FrameBytes)];
    private readonly (long Index, byte[] Plain)[] _kept = new (long, byte[])[Kept];

    /// <summary>Where each frame begins, and then where the last one ends.</summary>
    private readonly List<long> _starts = [0];

    /// <exception cref="BundleException">The table is missing or damaged.</exception>
    public SeekableZstd(IByteSource file)
    {
        _file = file;
        Array.Fill(_kept, (-1, []));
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

    public long Length { get; }

    public static bool IsCompressed(IByteSource file)
    {
        Span<byte> head = stackalloc byte[FileFormat.HeadBytes];
        return FileFormat.Of(head[..file.Read(head, 0)]) == FileFormat.Zstd;
    }

    public int Read(Span<byte> buffer, long offset)
    {
        var done = 0;
        while (done < buffer.Length && offset + done < Length)
        {
            var part = Frame((int)((offset + done) / FrameBytes)).AsSpan((int)((offset + done) % FrameBytes));
            part = part[..Math.Min(part.Length, buffer.Length - done)];
            part.CopyTo(buffer[done..]);
            done += part.Length;
        }

        return done;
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

    private byte[] Frame(int index)
    {
        ref var kept = ref _kept[index % Kept];
        if (kept.Index == index)
            return kept.Plain;

        var size = (int)Math.Min(FrameBytes, Length - ((long)index * FrameBytes));
        var plain = kept.Plain.Length == size ? kept.Plain : new byte[size];
        kept = (-1, plain);
        var frame = _frame.AsSpan(0, (int)(_starts[index + 1] - _starts[index]));
        try
        {
            if (_decompressor.Unwrap(frame[.._file.Read(frame, _starts[index])], plain.AsSpan()) != size)
                throw new BundleException($"its compressed frame at byte {_starts[index]} is too short");
        }
        catch (ZstdException e)
        {
            throw new BundleException($"its compressed frame at byte {_starts[index]} is damaged: {e.Message}", e);
        }

        kept = (index, plain);
        return plain;
    }
}
