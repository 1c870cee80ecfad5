using Cpctl.Etcd.Database;

namespace Cpctl.Agent.Planning;

/// <summary>
/// Checks whether the target revision's etcd can read this node's data. An older minor release can do so only until the cluster version is
/// raised, which happens when every member runs the newer one. An upgrade can therefore be reverted only before it completes.
/// </summary>
internal static class EtcdDowngradeCheck
{
    /// <returns>Why the target revision's etcd can't read the data; null if it can, or if there is no data.</returns>
    public static string? Problem(NodeObservation node) =>
        node.Etcd.WrittenFor is { } data && node.Target.EtcdVersion is { } wanted && !EtcdClusterVersion.CanBeReadBy(data, wanted)
            ? $"etcd's data was written for {data.Major}.{data.Minor}, which {wanted} can't read"
            : null;
}
