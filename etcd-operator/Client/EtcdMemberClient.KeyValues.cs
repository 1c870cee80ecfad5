using Etcdserverpb;
using Google.Protobuf;
using Mvccpb;

namespace Cpctl.Etcd.Client;

public sealed partial class EtcdMemberClient
{
    /// <summary>Reads one key through a quorum; null when there is none.</summary>
    public Task<EtcdKeyValue?> GetAsync(string key, CancellationToken cancellationToken) =>
        GetAsync(key, fromThisMember: false, cancellationToken);

    /// <summary>Reads one key from the member's local store (serializable). Works on learners; the value may be stale.</summary>
    public Task<EtcdKeyValue?> GetFromThisMemberAsync(string key, CancellationToken cancellationToken) =>
        GetAsync(key, fromThisMember: true, cancellationToken);

    /// <returns>The etcd revision that the write created.</returns>
    public async Task<long> PutAsync(string key, ReadOnlyMemory<byte> value, CancellationToken cancellationToken)
    {
        var answer = await CallAsync(o => _keyValues.PutAsync(ToPut(key, value), o), _timeouts.Change, cancellationToken);
        return Required(answer.Header).Revision;
    }

    /// <summary>Writes a key that etcd deletes after <paramref name="life"/>.</summary>
    public async Task PutExpiringAsync(string key, ReadOnlyMemory<byte> value, TimeSpan life, CancellationToken cancellationToken)
    {
        var (leases, request) = (new Etcdserverpb.Lease.LeaseClient(_channel), ToPut(key, value));
        var grant = new LeaseGrantRequest { TTL = (long)life.TotalSeconds };
        request.Lease = (await CallAsync(o => leases.LeaseGrantAsync(grant, o), _timeouts.Change, cancellationToken)).ID;
        await CallAsync(o => _keyValues.PutAsync(request, o), _timeouts.Change, cancellationToken);
    }

    /// <returns>False when there was no such key.</returns>
    public async Task<bool> DeleteAsync(string key, CancellationToken cancellationToken)
    {
        var request = new DeleteRangeRequest { Key = ByteString.CopyFromUtf8(key) };
        var answer = await CallAsync(o => _keyValues.DeleteRangeAsync(request, o), _timeouts.Change, cancellationToken);
        return answer.Deleted > 0;
    }

    /// <summary>Writes only if the key was last changed at <paramref name="modRevision"/>; 0 means "if there is no such key".</summary>
    public async Task<EtcdWriteResult> PutIfUnchangedAsync(
        string key,
        ReadOnlyMemory<byte> value,
        long modRevision,
        CancellationToken cancellationToken
    )
    {
        var request = new TxnRequest();
        request.Compare.Add(
            new Compare
            {
                Key = ByteString.CopyFromUtf8(key),
                Target = Compare.Types.CompareTarget.Mod,
                Result = Compare.Types.CompareResult.Equal,
                ModRevision = modRevision,
            }
        );
        request.Success.Add(new RequestOp { RequestPut = ToPut(key, value) });
        var answer = await CallAsync(o => _keyValues.TxnAsync(request, o), _timeouts.Change, cancellationToken);
        return new EtcdWriteResult(answer.Succeeded, Required(answer.Header).Revision);
    }

    private async Task<EtcdKeyValue?> GetAsync(string key, bool fromThisMember, CancellationToken cancellationToken)
    {
        var request = new RangeRequest { Key = ByteString.CopyFromUtf8(key), Serializable = fromThisMember };
        var answer = await CallAsync(o => _keyValues.RangeAsync(request, o), _timeouts.Read, cancellationToken);
        return answer.Kvs.Count == 0 ? null : ToValue(answer.Kvs[0]);
    }

    private static PutRequest ToPut(string key, ReadOnlyMemory<byte> value) =>
        new() { Key = ByteString.CopyFromUtf8(key), Value = ByteString.CopyFrom(value.Span) };

    private static EtcdKeyValue ToValue(KeyValue pair) =>
        new(pair.Key.ToStringUtf8(), pair.Value.Memory, pair.CreateRevision, pair.ModRevision, pair.Version);
}
