using System.Text;
using Cpctl.Recovery.Age;
using ZstdSharp;

namespace Cpctl.Recovery.Bundles;

/// <summary>
/// Compresses a stream into the format that <see cref="SeekableZstd"/> reads. The seek table follows the last frame.
/// </summary>
/// <param name="output">The caller keeps ownership.</param>
internal sealed class SeekableZstdWriter(Stream output) : ChunkWriter(SeekableZstd.FrameBytes)
{
    /// <summary>Uses zstd's fastest ordinary level, because a backup shares the CPU with etcd.</summary>
    private readonly Compressor _compressor = new(1);

    private readonly byte[] _frame = new byte[Compressor.GetCompressBound(SeekableZstd.FrameBytes)];
    private readonly List<(int Stored, int Plain)> _sizes = [];

    protected override void WriteChunk(long index, bool isLast, ReadOnlySpan<byte> chunk)
    {
        var stored = _compressor.Wrap(chunk, _frame.AsSpan());
        output.Write(_frame, 0, stored);
        _sizes.Add((stored, chunk.Length));
        if (isLast)
            WriteTable();
    }

    protected override void Dispose(bool disposing)
    {
        _compressor.Dispose();
        base.Dispose(disposing);
    }

    private void WriteTable()
    {
        using var table = new BinaryWriter(output, Encoding.UTF8, leaveOpen: true);
        table.Write(SeekableZstd.TableMagic);
        table.Write((_sizes.Count * SeekableZstd.EntryBytes) + SeekableZstd.FooterBytes);
        foreach (var (stored, plain) in _sizes)
        {
            table.Write(stored);
            table.Write(plain);
        }

        table.Write(_sizes.Count);
        table.Write((byte)0);
        table.Write(SeekableZstd.FooterMagic);
    }
}
