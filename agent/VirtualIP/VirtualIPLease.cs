using System.Text;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Database;

namespace Cpctl.Agent.VirtualIP;

/// <summary>Records in an etcd key which node holds the virtual IP, so that access needs a quorum but no API server.</summary>
/// <param name="pool">Connections that use <see cref="Deadlines"/>.</param>
/// <param name="others">The client URLs of other members, used while this node's member restarts.</param>
internal sealed class VirtualIPLease(EtcdClientPool pool, Func<IEnumerable<string>> others) : IVirtualIPLease
{
    /// <summary>The etcd key of the virtual IP's record. It is outside the API server's prefix.</summary>
    private const string Key = WellKnownEtcdKeys.VirtualAddress;

    /// <summary>The suffix that marks the record for takeover. It follows the holder's name, which can't contain a space.</summary>
    private const string Challenged = " challenged";

    private int _failures;

    /// <summary>The timeouts of etcd requests for the virtual IP's record. A slower renewal is too late to keep the address.</summary>
    public static EtcdTimeouts Deadlines { get; } =
        new()
        {
            Connect = TimeSpan.FromSeconds(1),
            Read = TimeSpan.FromSeconds(1),
            Change = TimeSpan.FromSeconds(1.5),
        };

    public Task<VirtualIPHolderRecord> ReadAsync(CancellationToken cancellationToken)
    {
        pool.Refresh();
        return QueryAsync(async member =>
            await member.GetAsync(Key, cancellationToken) is { } value
                ? Parse(Encoding.UTF8.GetString(value.Value.Span), value.ModRevision)
                : new VirtualIPHolderRecord(null, 0)
        );
    }

    public Task<VirtualIPHolderRecord?> WriteAsync(VirtualIPHolderRecord record, CancellationToken cancellationToken) =>
        QueryAsync(async member =>
        {
            var value = Encoding.UTF8.GetBytes(record.Holder + (record.IsChallenged ? Challenged : ""));
            var write = await member.PutIfUnchangedAsync(Key, value, record.Revision, cancellationToken);
            return write.Succeeded ? record with { Revision = write.Revision } : null;
        });

    private static VirtualIPHolderRecord Parse(string value, long revision) =>
        new(value.Length == 0 ? null : value.Split(' ')[0], revision, value.EndsWith(Challenged, StringComparison.Ordinal));

    private async Task<T> QueryAsync<T>(Func<EtcdMemberClient, Task<T>> ask)
    {
        string[] endpoints = [EtcdUrls.Local, .. others()];
        try
        {
            return await ask(pool.At(endpoints[_failures % endpoints.Length]));
        }
        catch (EtcdException e) when (!e.IsNoSpace)
        {
            _failures++;
            throw;
        }
    }
}
