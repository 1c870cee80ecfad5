using System.Net;
using System.Net.Sockets;
using Cpctl.NodeLocal;

namespace Cpctl.Etcd.Client;

/// <summary>
/// Connects to a member on demand. gRPC's own connection management backs off between attempts, and so fails calls for up to two minutes
/// after the member is back.
/// </summary>
/// <param name="timeout">The timeout of one connection attempt.</param>
/// <param name="lostAfter">See <see cref="EtcdTimeouts.Lost"/>.</param>
internal sealed class EtcdOnDemandConnector(TimeSpan timeout, TimeSpan lostAfter)
{
    /// <summary>
    /// The connect timeout for a machine that did not answer last time, so that a powered-off one does not slow every observation.
    /// </summary>
    private static readonly TimeSpan ShortWait = TimeSpan.FromMilliseconds(100);

    private volatile SocketError _last;

    /// <exception cref="SocketException">The TCP connection to the etcd member failed.</exception>
    public async ValueTask<Stream> ConnectAsync(DnsEndPoint member, CancellationToken cancellationToken)
    {
        var isSilent = _last is SocketError.TimedOut or SocketError.HostUnreachable;
        var attempt = AttemptAsync(member);
        try
        {
            return await attempt.WaitAsync(isSilent ? ShortWait : Timeout.InfiniteTimeSpan, TimeProvider.System, cancellationToken);
        }
        catch (Exception e) when (e is TimeoutException or OperationCanceledException)
        {
            // Let the connection attempt continue in the background. If it succeeds late, the next call uses the full timeout again.
            _ = DiscardAsync(attempt);
            throw new SocketException((int)SocketError.TimedOut);
        }
    }

    private static async Task DiscardAsync(Task<NetworkStream> attempt)
    {
        await ((Task)attempt).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (attempt.IsCompletedSuccessfully)
            await (await attempt).DisposeAsync();
    }

    private async Task<NetworkStream> AttemptAsync(DnsEndPoint member)
    {
        using var deadline = new CancellationTokenSource(timeout, TimeProvider.System);
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(member, deadline.Token);
            TcpTimeouts.LimitSilence(socket, lostAfter);
            _last = SocketError.Success;
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch (Exception e) when (e is SocketException or OperationCanceledException)
        {
            socket.Dispose();
            var failure = e as SocketException ?? new SocketException((int)SocketError.TimedOut);
            _last = failure.SocketErrorCode;
            throw failure;
        }
    }
}
