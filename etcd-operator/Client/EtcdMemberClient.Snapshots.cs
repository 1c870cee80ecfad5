using Cpctl.KubeClient;
using Etcdserverpb;
using Grpc.Core;

namespace Cpctl.Etcd.Client;

public sealed partial class EtcdMemberClient
{
    /// <summary>
    /// Streams this member's whole database, followed by its SHA-256, to the output in constant memory. An interrupted transfer throws; the
    /// caller verifies the content with the SHA-256.
    /// </summary>
    /// <exception cref="IOException">The output can't be written.</exception>
    public Task SnapshotAsync(Stream output, CancellationToken cancellationToken) =>
        ReadSnapshotAsync(
            async part =>
            {
                await output.WriteAsync(part, cancellationToken);
                return true;
            },
            cancellationToken
        );

    /// <param name="receive">Called with each chunk of the snapshot; returns false to stop the transfer.</param>
    internal async Task ReadSnapshotAsync(Func<ReadOnlyMemory<byte>, ValueTask<bool>> receive, CancellationToken cancellationToken)
    {
        using var silence = new TimeoutToken(_timeouts.Silence, cancellationToken);
        try
        {
            using var call = _maintenance.Snapshot(new SnapshotRequest(), new CallOptions(cancellationToken: silence.Token));
            while (await call.ResponseStream.MoveNext(silence.Token))
            {
                silence.Restart(Timeout.InfiniteTimeSpan);
                if (!await receive(call.ResponseStream.Current.Blob.Memory))
                    return;
                silence.Restart(_timeouts.Silence);
            }
        }
        catch (Exception e) when (e is RpcException or OperationCanceledException && cancellationToken.IsCancellationRequested)
        {
            throw new OperationCanceledException(cancellationToken);
        }
        catch (RpcException e)
        {
            throw EtcdException.From(Endpoint, e);
        }
        catch (OperationCanceledException e)
        {
            throw new EtcdException(
                EtcdFailureKind.Timeout,
                Endpoint,
                $"the snapshot transfer stalled for {_timeouts.Silence.TotalSeconds:0} s",
                e
            );
        }
    }
}
