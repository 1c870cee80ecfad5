using System.Runtime.CompilerServices;
using Etcdserverpb;
using Google.Protobuf;
using Grpc.Core;
using Mvccpb;

namespace Cpctl.Simulation.Etcd;

/// <summary>The requests about keys and leases, in the forms that the product sends.</summary>
internal static class KeyRequests
{
    public const string EndOfKeys = "\uffff";

    public static IMessage Answer(EtcdMember member, IMessage request)
    {
        var (cluster, store, now) = (member.Cluster, member.Cluster.Store, member.Cluster.World.Clock.Elapsed);
        if (cluster.IsFull && request is PutRequest or TxnRequest or LeaseGrantRequest)
            throw EtcdMember.Refusal(StatusCode.ResourceExhausted, "mvcc: database space exceeded");

        switch (request)
        {
            case RangeRequest range:
                var (first, end) = Bounds(range.Key, range.RangeEnd);
                var found = store.Between(first, end, Readable(member, range.Revision));
                var limit = range.Limit > 0 ? (int)range.Limit : found.Count;
                var page = found.Take(range.CountOnly ? 0 : limit).Select(ToPair);
                return new RangeResponse
                {
                    Header = member.Header,
                    Count = found.Count,
                    More = found.Count > limit,
                    Kvs = { page },
                };
            case PutRequest put:
                if (put.Lease != 0 && !cluster.Leases.ContainsKey(put.Lease))
                    throw EtcdMember.Refusal(StatusCode.NotFound, "requested lease not found");
                store.Put(put.Key.ToStringUtf8(), put.Value.ToByteArray(), put.Lease);
                return new PutResponse { Header = member.Header };
            case DeleteRangeRequest { RangeEnd.IsEmpty: true } delete:
                var deleted = store.Get(delete.Key.ToStringUtf8()) is null ? 0 : 1;
                store.Delete(delete.Key.ToStringUtf8());
                return new DeleteRangeResponse { Header = member.Header, Deleted = deleted };
            case TxnRequest { Compare: [{ Target: Compare.Types.CompareTarget.Mod } test], Success: [{ RequestPut: { } write }] }:
                var holds = (store.Get(test.Key.ToStringUtf8())?.ModRevision ?? 0) == test.ModRevision;
                if (holds)
                    Answer(member, write);
                return new TxnResponse { Header = member.Header, Succeeded = holds };
            case LeaseGrantRequest grant:
                var (id, life) = ((long)(cluster.NewId() >> 1), TimeSpan.FromSeconds(Math.Max(grant.TTL, 2)));
                cluster.Leases[id] = (life, now + life);
                return new LeaseGrantResponse
                {
                    Header = member.Header,
                    ID = id,
                    TTL = (long)life.TotalSeconds,
                };
            case CompactionRequest compaction:
                if (compaction.Revision <= store.Compacted)
                    throw Compacted();
                store.Compact(Readable(member, compaction.Revision));
                return new CompactionResponse { Header = member.Header };
            case HashKVRequest hash:
                // All members share one store, so the hash needs only to depend on the revisions that it covers.
                var sum = unchecked((uint)((Readable(member, hash.Revision) * 1_000_003) + store.Compacted));
                var since = store.Compacted > 0 ? store.Compacted : -1;
                return new HashKVResponse
                {
                    Header = member.Header,
                    Hash = member.Entry.HasDiverged ? ~sum : sum,
                    CompactRevision = since,
                };
            default:
                throw member.NotModelled(request.Descriptor.Name);
        }
    }

    /// <summary>Serves a watch that requires a leader, as the product's do.</summary>
    public static async IAsyncEnumerable<IMessage> WatchAsync(
        EtcdMember member,
        WatchCreateRequest watch,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        var (store, (first, end)) = (member.Cluster.Store, Bounds(watch.Key, watch.RangeEnd));
        var sent =
            watch.StartRevision == 0 ? store.Revision
            : watch.StartRevision == store.Compacted ? store.Compacted
            : watch.StartRevision - 1;
        yield return new WatchResponse { Header = member.Header, Created = true };
        while (sent >= store.Compacted)
        {
            if (!member.Serves)
                throw EtcdMember.Refusal(StatusCode.Unavailable, "no leader");

            var next = member.Cluster.Next;
            var changes = store.Since(sent).Where(one => KeyStore.IsBetween(one.Key, first, end));
            var answer = new WatchResponse { Header = member.Header, Events = { changes.Select(ToEvent) } };
            sent = Math.Max(sent, store.Revision);
            if (answer.Events.Count > 0)
                yield return answer;
            await next.WaitAsync(cancellationToken);
        }

        yield return new WatchResponse
        {
            Header = member.Header,
            Canceled = true,
            CompactRevision = store.Compacted,
        };
    }

    public static KeyValue ToPair(StoredValue value) =>
        new()
        {
            Key = ByteString.CopyFromUtf8(value.Key),
            Value = UnsafeByteOperations.UnsafeWrap(value.Value),
            CreateRevision = value.CreateRevision,
            ModRevision = value.ModRevision,
            Version = value.Version,
            Lease = value.Lease,
        };

    private static Event ToEvent(StoreChange change) =>
        new()
        {
            Type = change.Now is null ? Event.Types.EventType.Delete : Event.Types.EventType.Put,
            Kv = change.Now is { } now ? ToPair(now) : new() { Key = ByteString.CopyFromUtf8(change.Key), ModRevision = change.Revision },
        };

    /// <summary>An empty end means one key, and a zero byte means no end.</summary>
    private static (string First, string End) Bounds(ByteString key, ByteString end) =>
        (
            key.ToStringUtf8(),
            end.ToStringUtf8() switch
            {
                "" => key.ToStringUtf8() + '\0',
                "\0" => EndOfKeys,
                var text => text,
            }
        );

    /// <summary>Returns the revision to read: the wanted one, or the member's newest for zero.</summary>
    private static long Readable(EtcdMember member, long wanted) =>
        wanted <= 0 ? member.Applied.Revision
        : wanted > member.Applied.Revision ? throw EtcdMember.Refusal(StatusCode.OutOfRange, "mvcc: required revision is a future revision")
        : wanted < member.Cluster.Store.Compacted ? throw Compacted()
        : wanted;

    private static RpcException Compacted() => EtcdMember.Refusal(StatusCode.OutOfRange, "mvcc: required revision has been compacted");
}
