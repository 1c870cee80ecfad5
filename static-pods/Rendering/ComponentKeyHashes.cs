using Cpctl.Api.Contract.Resources;
using Cpctl.Pki.Rotation;

namespace Cpctl.StaticPods.Rendering;

/// <summary>
/// Computes, for each component, a hash of the CAs and keys that it reads only at startup. The hash is part of the pod's manifest, so a key
/// rotation restarts the component.
/// </summary>
internal static class ComponentKeyHashes
{
    internal static string? Etcd(ClusterKeysStatus? keys) => RevisionKeyFingerprints.Mark(keys, [RotationTargetNames.Etcd]);

    /// <summary>
    /// The hash of the keys whose change restarts kube-apiserver, which never reloads the files with which it signs tokens and encrypts
    /// data.
    /// </summary>
    /// <param name="keys">The rotation state of the cluster's CAs and keys.</param>
    /// <param name="hasTokenSigner">Whether an external signer signs the tokens and supplies the accepted keys.</param>
    internal static string? ApiServer(ClusterKeysStatus? keys, bool hasTokenSigner) =>
        hasTokenSigner
            ? RevisionKeyFingerprints.Mark(
                keys,
                [RotationTargetNames.Cluster, RotationTargetNames.Etcd, RotationTargetNames.FrontProxy, RotationTargetNames.Encryption],
                [RotationTargetNames.Encryption]
            )
            : RevisionKeyFingerprints.Mark(
                keys,
                [
                    RotationTargetNames.Cluster,
                    RotationTargetNames.Etcd,
                    RotationTargetNames.FrontProxy,
                    RotationTargetNames.ServiceAccount,
                    RotationTargetNames.Encryption,
                ],
                [RotationTargetNames.ServiceAccount, RotationTargetNames.Encryption]
            );

    /// <summary>
    /// The hash of the keys whose change restarts kube-controller-manager. It signs token Secrets with the service account key, and its own
    /// tokens become invalid when that key is retired. It also reads the cluster's CAs, which it publishes to pods, only at startup.
    /// </summary>
    /// <param name="keys">The rotation state of the cluster's CAs and keys.</param>
    /// <param name="hasTokenSigner">Whether an external signer is used; the controller manager then signs no tokens.</param>
    internal static string? ControllerManager(ClusterKeysStatus? keys, bool hasTokenSigner) =>
        RevisionKeyFingerprints.Mark(keys, [RotationTargetNames.Cluster], hasTokenSigner ? [] : [RotationTargetNames.ServiceAccount]);

    /// <summary>
    /// The hash of the keys whose change restarts the component: the CAs of its kubeconfig, which it reads only at startup.
    /// </summary>
    internal static string? Scheduler(ClusterKeysStatus? keys) => RevisionKeyFingerprints.Mark(keys, [RotationTargetNames.Cluster]);

    /// <inheritdoc cref="Scheduler"/>
    internal static string? Kubelet(ClusterKeysStatus? keys) => RevisionKeyFingerprints.Mark(keys, [RotationTargetNames.Cluster]);
}
