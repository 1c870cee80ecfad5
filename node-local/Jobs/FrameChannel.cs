using System.Buffers.Binary;
using System.Threading.Channels;

namespace Cpctl.NodeLocal.Jobs;

/// <summary>
/// Reads and writes frames: one byte for the kind, four for the length, and the payload. Every stream failure is thrown as a
/// <see cref="ChannelClosedException"/>, so that callers can distinguish it from their own file errors. Only one task may write.
/// </summary>
public sealed class FrameChannel(Stream input, Stream output)
{
    public const int LongestPayload = 1 << 16;

    private const int HeaderLength = 5;

    public async Task<RemoteJobFrame> ReadAsync(CancellationToken cancellationToken)
    {
        try
        {
            var header = new byte[HeaderLength];
            await input.ReadExactlyAsync(header, cancellationToken);
            var length = BinaryPrimitives.ReadUInt32BigEndian(header.AsSpan(1));
            var payload = length <= LongestPayload ? new byte[length] : throw new ChannelClosedException("a frame is too long");
            await input.ReadExactlyAsync(payload, cancellationToken);
            return new RemoteJobFrame((FrameKind)header[0], payload);
        }
        catch (IOException e)
        {
            throw new ChannelClosedException(e);
        }
    }

    public async Task WriteAsync(RemoteJobFrame frame, CancellationToken cancellationToken)
    {
        byte[] bytes = [(byte)frame.Kind, 0, 0, 0, 0, .. frame.Payload];
        BinaryPrimitives.WriteInt32BigEndian(bytes.AsSpan(1), frame.Payload.Length);
        try
        {
            await output.WriteAsync(bytes, cancellationToken);
        }
        catch (IOException e)
        {
            throw new ChannelClosedException(e);
        }
    }

    public async Task WriteAllAsync(IEnumerable<RemoteJobFrame> frames, CancellationToken cancellationToken)
    {
        foreach (var frame in frames)
            await WriteAsync(frame, cancellationToken);
    }

    public async Task SendFileAsync(string name, string path, CancellationToken cancellationToken)
    {
        await using var file = File.OpenRead(path);
        await WriteAsync(RemoteJobFrame.Of(FrameKind.File, name), cancellationToken);
        var buffer = new byte[LongestPayload];
        for (int read; (read = await file.ReadAsync(buffer, cancellationToken)) > 0; )
            await WriteAsync(new RemoteJobFrame(FrameKind.Data, buffer[..read]), cancellationToken);
    }
}
