using Cpctl.Agent.VirtualIP;
using Cpctl.Etcd.Client;

namespace Cpctl.Agent.Tests.VirtualIP;

/// <summary>Simulates the etcd record that says which node holds the virtual IP.</summary>
internal sealed class SharedRecord
{
    public VirtualIPHolderRecord Record { get; private set; } = new(null, 0);

    /// <summary>The database has reached its quota.</summary>
    public bool IsFull { get; set; }

    public VirtualIPHolderRecord? Write(VirtualIPHolderRecord record)
    {
        if (IsFull)
            throw new EtcdException(EtcdFailureKind.Refused, new Uri(EtcdUrls.Local), "etcdserver: mvcc: database space exceeded");
        return record.Revision == Record.Revision ? Record = record with { Revision = Record.Revision + 1 } : null;
    }
}
