using System.Text;
using Cpctl.Api.Contract.Configuration;
using ZstdSharp;

namespace Cpctl.Recovery.Bundles;

/// <summary>Compresses what is written to it for <see cref="SeekableZstd"/>. Without <see cref="Complete"/> the table is missing.</summary>
/// <param name="output">The caller keeps ownership.</param>
internal sealed class SeekableZstdWriter(Stream output) : Stream
{
    /// <summary>zstd's fastest ordinary level: a backup runs beside etcd.</summary>
    private readonly Compressor _compressor = new(1);

    private readonly byte[] _plain = new byte[SeekableZstd.FrameBytes];
    private readonly byte[] _frame = new byte[Compressor.GetCompressBound(SeekableZstd.FrameBytes)];
    private readonly List<(int Stored, int Plain)> _sizes = [];
    private int _filled;

    public override bool CanRead => false;

    public override bool CanSeek => false;

    public override bool CanWrite => true;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => ((long)_sizes.Count * SeekableZstd.FrameBytes) + _filled;
        set => throw new NotSupportedException();
    }

    public override void Write(ReadOnlySpan<byte> buffer)
    {
        while (buffer.Length > 0)
        {
            if (_filled == _plain.Length)
                EndFrame();

            var part = buffer[..Math.Min(buffer.Length, _plain.Length - _filled)];
            part.CopyTo(_plain.AsSpan(_filled));
            _filled += part.Length;
            buffer = buffer[part.Length..];
        }
    }

    public override void Write(byte[] buffer, int offset, int count) => Write(buffer.AsSpan(offset, count));

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        cancellationToken.ThrowIfCancellationRequested();
        Write(buffer.Span);
        return ValueTask.CompletedTask;
    }

    public override Task WriteAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        WriteAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    public override void Flush() => output.Flush();

    public void Complete()
    {
        EndFrame();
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

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    protected override void Dispose(bool disposing)
    {
        _compressor.Dispose();
        base.Dispose(disposing);
    }

    private void EndFrame()
    {
        var stored = _compressor.Wrap(_plain.AsSpan(0, _filled), _frame.AsSpan());
        output.Write(_frame, 0, stored);
        _sizes.Add((stored, _filled));
        _filled = 0;
    }
}
