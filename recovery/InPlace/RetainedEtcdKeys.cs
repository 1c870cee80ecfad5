using Cpctl.Etcd.Database;
using Cpctl.Recovery.Restore.Present;

namespace Cpctl.Recovery.InPlace;

/// <summary>
/// The etcd keys that an in-place restore does not roll back: node objects, static pod revisions, cpctl's RBAC, and issued keys and tokens.
/// The machines themselves are not rolled back, so older values would be wrong or dangerous. For example, an agent whose node is missing
/// from the API leaves the cluster.
/// </summary>
internal static class RetainedEtcdKeys
{
    /// <summary>
    /// The etcd key prefixes that an in-place restore does not roll back, in write order. Nodes come first so that no reader finds one
    /// missing. The ControlPlane is handled separately: only its spec is restored.
    /// </summary>
    public static IReadOnlyList<string> Folders { get; } =
    [
        WellKnownEtcdKeys.ControlPlaneNodes,
        WellKnownEtcdKeys.Nodes,
        WellKnownEtcdKeys.CsiNodes,
        WellKnownEtcdKeys.NodeLeases,
        // Keep the RBAC objects of the current nodes and of the running cpctl release.
        WellKnownEtcdKeys.ClusterRoles + "cpctl:",
        WellKnownEtcdKeys.ClusterRoleBindings + "cpctl:",
        // Keep the static pod revisions, so that no number is reused. Keep the cluster's keys, which are encrypted for today's nodes.
        WellKnownEtcdKeys.Revisions,
        WellKnownEtcdKeys.Signers,
        WellKnownEtcdKeys.StatusCopy,
        .. ObjectsKeptOnRestore.Revocable,
        // Keep cpctl's history of operations, so that users can still see what led to the restore.
        WellKnownEtcdKeys.History,
        WellKnownEtcdKeys.CertificateSigningRequests,
        // Keep the ConfigMaps with the addresses of the current API servers and their CAs.
        WellKnownEtcdKeys.ConfigMaps + "kube-public/cluster-info",
        WellKnownEtcdKeys.ConfigMaps + "kube-system/extension-apiserver-authentication",
        WellKnownEtcdKeys.KubernetesEndpoints,
        WellKnownEtcdKeys.KubernetesEndpointSlice,
        // Keep the progress of an adoption from kubeadm, so that nodes stay adopted and finished tasks do not run again.
        .. WellKnownEtcdKeys.HandOver,
        // Keep the EtcdBackups, because the bundles created after the restored backup still exist.
        WellKnownEtcdKeys.EtcdBackups,
        WellKnownEtcdKeys.CustomResourceDefinitions + "controlplanes.cpctl.dev",
        WellKnownEtcdKeys.CustomResourceDefinitions + "controlplanenodes.cpctl.dev",
        WellKnownEtcdKeys.CustomResourceDefinitions + "etcdbackups.cpctl.dev",
        WellKnownEtcdKeys.CustomResourceDefinitions + "nodepools.cpctl.dev",
    ];

    public static bool Has(string key) =>
        key == WellKnownEtcdKeys.ControlPlane || Folders.Any(folder => key.StartsWith(folder, StringComparison.Ordinal));
}
