using Cpctl.Etcd.Client;

namespace Cpctl.DevCluster.Load;

/// <summary>Writes one key through one member of etcd; throws <see cref="EtcdException"/> when the write was not acknowledged.</summary>
public delegate Task PutKey(string key, ReadOnlyMemory<byte> value, CancellationToken cancellationToken);
