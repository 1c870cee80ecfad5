using System.Runtime.CompilerServices;
using Etcdserverpb;
using Google.Protobuf;
using Grpc.Core;
using Mvccpb;

namespace Cpctl.Etcd.Client;

public sealed partial class EtcdMemberClient
{
    /// <summary>
    /// Watches all keys and streams their changes in order, without end. The stream fails if the member loses its raft leader. The caller
    /// must detect a member that stops responding.
    /// </summary>
    /// <param name="after">The last revision that the caller has.</param>
    /// <exception cref="EtcdException">The stream broke; see <see cref="EtcdException.IsCompacted"/>.</exception>
    public async IAsyncEnumerable<EtcdWatchBatch> WatchAllAsync(long after, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var options = new CallOptions(new Metadata { { "hasleader", "true" } }, cancellationToken: cancellationToken);
        using var call = new Watch.WatchClient(_channel).Watch(options);

        // Start at `after`, not `after + 1`, which may be the compacted revision: a watch from there may miss deletions (etcd#18089).
        var request = new WatchCreateRequest
        {
            Key = ByteString.CopyFrom(0),
            RangeEnd = ByteString.CopyFrom(0),
            StartRevision = after,
            Fragment = true,
        };
        var sent = call.RequestStream.WriteAsync(new WatchRequest { CreateRequest = request }, cancellationToken);
        while (await NextAsync(sent, call.ResponseStream, cancellationToken) is var answer)
        {
            yield return new EtcdWatchBatch(
                [.. answer.Events.Where(one => Required(one.Kv).ModRevision > after).Select(ToChange)],
                answer.Fragment,
                Required(answer.Header).Revision
            );
        }
    }

    private static EtcdKeyChange ToChange(Event change) =>
        new(change.Kv.ModRevision, change.Type == Event.Types.EventType.Delete, change.Kv.Key.Memory, change.Kv.ToByteArray());

    private async Task<WatchResponse> NextAsync(Task sent, IAsyncStreamReader<WatchResponse> answers, CancellationToken cancellationToken)
    {
        try
        {
            await sent;
            return !await answers.MoveNext(cancellationToken)
                    ? throw new EtcdException(EtcdFailureKind.Unreachable, Endpoint, "the watch ended")
                : answers.Current.CompactRevision > 0 ? throw new EtcdException(EtcdFailureKind.Refused, Endpoint, EtcdException.Compacted)
                : answers.Current.Canceled ? throw new EtcdException(EtcdFailureKind.Refused, Endpoint, answers.Current.CancelReason)
                : answers.Current;
        }
        catch (RpcException) when (cancellationToken.IsCancellationRequested)
        {
            throw new OperationCanceledException(cancellationToken);
        }
        catch (RpcException e)
        {
            throw EtcdException.From(Endpoint, e);
        }
    }
}

/// <summary>One response of an etcd watch, with a batch of key changes.</summary>
/// <param name="IsPartial">Whether the next response may continue the last change's transaction.</param>
/// <param name="MemberRevision">The member's revision when it responded. It is ahead of the changes while the watch lags.</param>
public sealed record EtcdWatchBatch(IReadOnlyList<EtcdKeyChange> Changes, bool IsPartial, long MemberRevision);

/// <summary>The write or the deletion of one key. The changes of a transaction have the same revision.</summary>
/// <param name="Pair">The mvccpb.KeyValue, as etcd's database stores it.</param>
public readonly record struct EtcdKeyChange(long Revision, bool IsDeletion, ReadOnlyMemory<byte> Key, ReadOnlyMemory<byte> Pair);
