using Cpctl.Api.Contract.Resources;
using Cpctl.Pki.Rotation;

namespace Cpctl.StaticPods.Rendering;

/// <summary>
/// Computes, for each component, a hash of the CAs and keys that it reads only at startup. The hash is part of the pod's manifest, so a key
/// rotation restarts the component.
/// </summary>
internal static class ComponentKeyHashes
{
    internal static string? Etcd(ClusterKeysStatus? keys) => RevisionKeys.Mark(keys, [RotationName.Etcd]);

    /// <summary>
    /// The hash of the keys whose change restarts kube-apiserver, which never reloads the files with which it signs tokens and encrypts
    /// data.
    /// </summary>
    /// <param name="keys">The rotation state of the cluster's CAs and keys.</param>
    /// <param name="hasTokenSigner">Whether an external signer signs the tokens and supplies the accepted keys.</param>
    internal static string? ApiServer(ClusterKeysStatus? keys, bool hasTokenSigner) =>
        hasTokenSigner
            ? RevisionKeys.Mark(
                keys,
                [RotationName.Cluster, RotationName.Etcd, RotationName.FrontProxy, RotationName.Encryption],
                [RotationName.Encryption]
            )
            : RevisionKeys.Mark(
                keys,
                [RotationName.Cluster, RotationName.Etcd, RotationName.FrontProxy, RotationName.ServiceAccount, RotationName.Encryption],
                [RotationName.ServiceAccount, RotationName.Encryption]
            );

    /// <summary>
    /// The hash of the keys whose change restarts kube-controller-manager. It signs token Secrets with the service account key, and its own
    /// tokens become invalid when that key is retired. It also reads the cluster's CAs, which it publishes to pods, only at startup.
    /// </summary>
    /// <param name="keys">The rotation state of the cluster's CAs and keys.</param>
    /// <param name="hasTokenSigner">Whether an external signer is used; the controller manager then signs no tokens.</param>
    internal static string? ControllerManager(ClusterKeysStatus? keys, bool hasTokenSigner) =>
        RevisionKeys.Mark(keys, [RotationName.Cluster], hasTokenSigner ? [] : [RotationName.ServiceAccount]);

    /// <summary>
    /// The hash of the keys whose change restarts the component: the CAs of its kubeconfig, which it reads only at startup.
    /// </summary>
    internal static string? Scheduler(ClusterKeysStatus? keys) => RevisionKeys.Mark(keys, [RotationName.Cluster]);

    /// <inheritdoc cref="Scheduler"/>
    internal static string? Kubelet(ClusterKeysStatus? keys) => RevisionKeys.Mark(keys, [RotationName.Cluster]);
}
