namespace Cpctl.NodeLocal;

/// <summary>A stream wrapper that passes all bytes to a callback, before they are written or after they are read.</summary>
/// <param name="inner">The underlying stream. The caller keeps ownership.</param>
/// <param name="observe">An exception from the observer aborts the transfer.</param>
public sealed class ByteCallbackStream(Stream inner, Action<ReadOnlySpan<byte>> observe) : Stream
{
    /// <summary>How many bytes will pass; null if that is not known.</summary>
    public long? ExpectedLength { get; init; }

    public override bool CanRead => inner.CanRead;

    public override bool CanSeek => false;

    public override bool CanWrite => inner.CanWrite;

    public override long Length => inner.Length;

    public override long Position
    {
        get => inner.Position;
        set => throw new NotSupportedException();
    }

    /// <summary>Wraps a stream so that untrusted data can't fill the disk or the memory.</summary>
    /// <param name="limit">The most bytes that may pass.</param>
    /// <param name="tooLarge">Creates the exception that is thrown instead of a write beyond the limit.</param>
    public static ByteCallbackStream Limited(Stream target, long limit, Func<Exception> tooLarge)
    {
        var passed = 0L;
        return new ByteCallbackStream(target, Count);

        void Count(ReadOnlySpan<byte> bytes)
        {
            passed += bytes.Length;
            if (passed > limit)
                throw tooLarge();
        }
    }

    public override int Read(byte[] buffer, int offset, int count)
    {
        var read = inner.Read(buffer, offset, count);
        observe(buffer.AsSpan(offset, read));
        return read;
    }

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        var read = await inner.ReadAsync(buffer, cancellationToken);
        observe(buffer.Span[..read]);
        return read;
    }

    public override Task<int> ReadAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        ReadAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    public override void Write(byte[] buffer, int offset, int count)
    {
        observe(buffer.AsSpan(offset, count));
        inner.Write(buffer, offset, count);
    }

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        observe(buffer.Span);
        return inner.WriteAsync(buffer, cancellationToken);
    }

    public override Task WriteAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        WriteAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    public override void Flush() => inner.Flush();

    public override Task FlushAsync(CancellationToken cancellationToken) => inner.FlushAsync(cancellationToken);

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();
}
