namespace Cpctl.NodeLocal;

/// <summary>
/// Writes a large file and starts writeback for each part as soon as it is complete. Otherwise the final fsync would flush gigabytes at
/// once and stall every other fsync on the disk, above all etcd's.
/// </summary>
/// <param name="file">Written mostly sequentially. The caller keeps ownership.</param>
public sealed class WritebackStream(FileStream file) : Stream
{
    /// <summary>The bytes per writeback. A concurrent fsync waits for the writeback: about 3 ms at this size, 12 ms at 8 MiB.</summary>
    private const int Part = 512 << 10;

    private long _begun;

    public string Name => file.Name;

    public override bool CanRead => false;

    public override bool CanSeek => file.CanSeek;

    public override bool CanWrite => true;

    public override long Length => file.Length;

    public override long Position
    {
        get => file.Position;
        set => file.Position = value;
    }

    public override void Write(ReadOnlySpan<byte> buffer)
    {
        file.Write(buffer);
        Begin();
    }

    public override void Write(byte[] buffer, int offset, int count) => Write(buffer.AsSpan(offset, count));

    public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        await file.WriteAsync(buffer, cancellationToken);
        Begin();
    }

    public override Task WriteAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        WriteAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    public override void Flush() => file.Flush();

    public override Task FlushAsync(CancellationToken cancellationToken) => file.FlushAsync(cancellationToken);

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => file.Seek(offset, origin);

    public override void SetLength(long value) => file.SetLength(value);

    private void Begin()
    {
        var length = file.Position - _begun;
        if (length < Part)
            return;

        file.Flush();
        LibC.BeginWriting(file.SafeFileHandle, _begun, length);
        _begun += length;
    }
}
