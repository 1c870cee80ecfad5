using Cpctl.Etcd.Database;

namespace Cpctl.Recovery.Restore.TakeOver;

/// <summary>
/// The keys that a restored cluster copies from the cluster it takes over: the current nodes, their RBAC, and the revisions that they run.
/// Everything else comes from the backup. Pure.
/// </summary>
internal static class TakenOverKeys
{
    /// <summary>
    /// The etcd key prefixes that are copied from the running cluster, in write order. The order matters, because a ControlPlaneNode
    /// without its Node counts as removed, and an object without its owner is garbage-collected.
    /// </summary>
    public static IReadOnlyList<string> Folders { get; } =
    [
        RegistryKeys.Revisions,
        RegistryKeys.Nodes,
        RegistryKeys.CsiNodes,
        RegistryKeys.NodeLeases,
        RegistryKeys.ControlPlaneNodes,
        RegistryKeys.ClusterRoles + "cpctl:agent:",
        RegistryKeys.ClusterRoleBindings + "cpctl:agent:",
    ];

    /// <summary>
    /// Returns the value of a copied etcd key for the restored cluster; a node loses its pending requests, such as a restart.
    /// </summary>
    /// <exception cref="InvalidDataException">A ControlPlaneNode can't be read.</exception>
    public static byte[] Edit(string key, byte[] value) =>
        key.StartsWith(RegistryKeys.ControlPlaneNodes, StringComparison.Ordinal) ? RestoredObjects.WithoutIntents(value) : value;
}
