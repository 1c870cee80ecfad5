using Cpctl.Etcd.Client;

namespace Cpctl.Recovery.Restore.TakeOver;

/// <summary>One write to the restored cluster's etcd while it takes over the nodes of the running cluster.</summary>
/// <param name="Value">Null deletes the key.</param>
/// <param name="Overwrites">False leaves an existing key as it is.</param>
internal sealed record TakeOverEtcdWrite(string Key, byte[]? Value, bool Overwrites)
{
    public Task ApplyAsync(EtcdMemberClient restored, CancellationToken cancellationToken) =>
        Value is null ? restored.DeleteAsync(Key, cancellationToken)
        : Overwrites ? restored.PutAsync(Key, Value, cancellationToken)
        : restored.PutIfUnchangedAsync(Key, Value, 0, cancellationToken);
}
