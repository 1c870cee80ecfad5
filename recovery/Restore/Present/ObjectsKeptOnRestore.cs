using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.Members;
using Cpctl.Etcd.Database;

namespace Cpctl.Recovery.Restore.Present;

/// <summary>
/// The objects that a restore (--in-place or --take-over) copies from the running cluster, so that revoked access stays revoked.
/// </summary>
internal static class ObjectsKeptOnRestore
{
    public const string JoinTokens = WellKnownEtcdKeys.Secrets + "kube-system/bootstrap-token-";
    public const string NodePools = WellKnownEtcdKeys.Root + "cpctl.dev/nodepools/";
    private const string OwnSecrets = WellKnownEtcdKeys.Secrets + WellKnownNames.SystemNamespace + "/";

    /// <summary>The etcd key prefixes that a restore takes only from the running cluster, so that deleted objects stay deleted.</summary>
    public static IReadOnlyList<string> Revocable { get; } =
    [
        // Keep the list of evicted nodes, so that they can't rejoin, and so that the key rotations after an eviction still happen.
        WellKnownEtcdKeys.ConfigMaps + "cpctl-system/evicted-nodes",
        // Keep the list of issued kubeconfigs, which stay valid, and the bindings that `cpctl kubeconfig revoke` deletes.
        WellKnownEtcdKeys.ConfigMaps + "cpctl-system/issued-kubeconfigs",
        WellKnownEtcdKeys.ClusterRoleBindings + "cpctl:user:",
        // Keep the current join tokens: one that was used up after the backup must not become valid again.
        JoinTokens,
        ControlPlaneInSnapshot.RegistryCredentialsKey,
        OwnSecrets + "brought-authority",
    ];

    /// <summary>
    /// The etcd key prefixes under which current objects overwrite the backup's: the NodePools, and the Secrets that the spec and the pools
    /// refer to. An object that only the backup has is restored, because restored settings may need it.
    /// </summary>
    public static IReadOnlyList<string> Overlaid { get; } = [OwnSecrets, NodePools];

    public static bool IsRevocable(string key) => IsBelow(key, Revocable);

    /// <summary>
    /// Whether an etcd key is under <see cref="Overlaid"/>, except the Secrets with the cluster's keys, its static pod revisions and its
    /// adoption state, which follow separate rules.
    /// </summary>
    public static bool IsOverlaid(string key) =>
        IsBelow(key, Overlaid)
        && key != WellKnownEtcdKeys.Signers
        && !IsBelow(key, [WellKnownEtcdKeys.Revisions, .. WellKnownEtcdKeys.HandOver]);

    public static bool IsBelow(string key, IEnumerable<string> folders) =>
        folders.Any(folder => key.StartsWith(folder, StringComparison.Ordinal));
}
