using Cpctl.Etcd.Database;
using Cpctl.KubeClient;
using Etcdserverpb;
using Grpc.Core;

namespace Cpctl.Etcd.Client;

public sealed partial class EtcdMemberClient
{
    /// <summary>A smaller snapshot might fit into the connection's buffers, so that its transaction ends before anybody reads it.</summary>
    public const long SmallestPinnedSnapshot = 64 << 20;

    /// <summary>Two of the largest pages that Linux has.</summary>
    private const int MetaPagesBytes = 128 << 10;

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

    /// <summary>
    /// Reads a consistent state from this member's own database file, without a copy. It starts a snapshot and stops receiving it, which
    /// keeps the member's read transaction open. The database must have at least <see cref="SmallestPinnedSnapshot"/> bytes.
    /// </summary>
    /// <returns>Null if the snapshot ended before its meta pages.</returns>
    /// <exception cref="IOException">The file can't be opened.</exception>
    public async Task<T?> ReadInPlaceAsync<T>(string file, Func<IByteSource, T> read, CancellationToken cancellationToken)
        where T : class
    {
        using var start = new MemoryStream();
        T? result = null;
        await ReadSnapshotAsync(
            async part =>
            {
                await start.WriteAsync(part, cancellationToken);
                if (start.Length < MetaPagesBytes)
                    return true;

                // Opened only now, because a defragmentation replaces the file, but not while a transaction is open.
                using var database = new FileByteSource(file);
                result = read(new PinnedDatabase(start.ToArray(), database));
                return false;
            },
            cancellationToken
        );
        return result;
    }

    /// <param name="receive">Takes the next part, and returns whether it wants more.</param>
    private async Task ReadSnapshotAsync(Func<ReadOnlyMemory<byte>, ValueTask<bool>> receive, CancellationToken cancellationToken)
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
