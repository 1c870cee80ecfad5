namespace Cpctl.KubeClient;

/// <summary>Reads raw values directly from etcd, bypassing the API server.</summary>
public interface IEtcdValueReader
{
    /// <summary>Every key under a prefix as of one moment, read through a quorum, page by page.</summary>
    /// <exception cref="IOException">etcd does not answer.</exception>
    IAsyncEnumerable<RawEtcdKeyValue> ReadAsync(string prefix, CancellationToken cancellationToken);
}

public sealed record RawEtcdKeyValue(string Key, ReadOnlyMemory<byte> Value);

/// <summary>Access to the objects that the API server encrypts in etcd.</summary>
/// <param name="Values">Reads the raw stored values.</param>
/// <param name="AdministrateAsync">Runs the given work with a client that may patch any object, but only for a few minutes.</param>
public sealed record ReencryptionClients(IEtcdValueReader Values, Func<Func<IKubernetesClient, Task>, Task> AdministrateAsync);
