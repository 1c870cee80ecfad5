namespace Cpctl.Agent.Failover;

/// <summary>
/// Relays one connection in both directions until either side ends. HTTP/2 frames are parsed only to find a boundary at which a GOAWAY can
/// be inserted.
/// </summary>
internal sealed class EtcdRelayConnection(Stream client, Stream etcd) : IDisposable
{
    private const int BufferBytes = 32 * 1024;

    private readonly SemaphoreSlim _toClient = new(1, 1);
    private readonly TaskCompletionSource _greeted = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _sentGoAways;

    /// <summary>Copies traffic between the API server and the other node's etcd until the connection ends for any reason.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var there = EndingAsync(client.CopyToAsync(etcd, BufferBytes, cancellationToken));
        var back = EndingAsync(PassFramesAsync(cancellationToken));
        await Task.WhenAny(there, back);
        Dispose();
        await Task.WhenAll(there, back);
        _greeted.TrySetCanceled(CancellationToken.None);
    }

    /// <summary>
    /// Sends GOAWAY (RFC 9113 section 6.8), as etcd does before it stops: requests in flight continue, and new ones use another connection.
    /// Only the first call sends it: a connection that is accepted while the relay closes may get two calls.
    /// </summary>
    public async Task SendGoAwayAsync(CancellationToken cancellationToken)
    {
        if (Interlocked.Exchange(ref _sentGoAways, 1) != 0)
            return;
        try
        {
            await _greeted.Task.WaitAsync(cancellationToken);
            await _toClient.WaitAsync(cancellationToken);
            try
            {
                await client.WriteAsync(Http2FrameHeader.GoAway, cancellationToken);
            }
            finally
            {
                _toClient.Release();
            }
        }
        catch (Exception e) when (IsEnd(e))
        {
            // The connection has already ended.
        }
    }

    public void Dispose()
    {
        client.Dispose();
        etcd.Dispose();
    }

    private static bool IsEnd(Exception error) =>
        error is IOException or ObjectDisposedException or OperationCanceledException or InvalidOperationException;

    private static async Task EndingAsync(Task passing)
    {
        try
        {
            await passing;
        }
        catch (Exception e) when (IsEnd(e))
        {
            // The connection has ended.
        }
    }

    private async Task PassFramesAsync(CancellationToken cancellationToken)
    {
        var buffer = new byte[BufferBytes];
        while (true)
        {
            await etcd.ReadExactlyAsync(buffer.AsMemory(0, Http2FrameHeader.HeaderBytes), cancellationToken);
            await _toClient.WaitAsync(cancellationToken);
            try
            {
                // Forward a whole header block at once, because HTTP/2 allows no GOAWAY between its frames.
                while (await PassFrameAsync(buffer, cancellationToken) is { EndsHeaders: false })
                    await etcd.ReadExactlyAsync(buffer.AsMemory(0, Http2FrameHeader.HeaderBytes), cancellationToken);
            }
            finally
            {
                _toClient.Release();
            }

            // Allow a GOAWAY only now, because a connection's first frame must be the server's SETTINGS.
            _greeted.TrySetResult();
        }
    }

    /// <summary>Forwards the frame whose header is in the buffer.</summary>
    private async Task<Http2FrameHeader> PassFrameAsync(byte[] buffer, CancellationToken cancellationToken)
    {
        var frame = Http2FrameHeader.Read(buffer);
        var filled = Http2FrameHeader.HeaderBytes;
        var left = frame.PayloadBytes;
        do
        {
            var more = Math.Min(left, buffer.Length - filled);
            await etcd.ReadExactlyAsync(buffer.AsMemory(filled, more), cancellationToken);
            await client.WriteAsync(buffer.AsMemory(0, filled + more), cancellationToken);
            left -= more;
            filled = 0;
        } while (left > 0);
        return frame;
    }
}
