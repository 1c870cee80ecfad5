namespace Cpctl.Api.Contract.Resources;

/// <summary>The names of the Kubernetes objects, annotations and groups used for joining nodes, bootstrap tokens and RBAC.</summary>
public static class WellKnownNames
{
    public const string SystemNamespace = "cpctl-system";

    /// <summary>The Lease in <see cref="SystemNamespace"/> that the leading operator holds.</summary>
    public const string OperatorLease = "operator";

    /// <summary>The namespace of bootstrap token Secrets; the API server reads them only there.</summary>
    public const string TokenNamespace = "kube-system";

    /// <summary>
    /// The Secret in <see cref="SystemNamespace"/> with the cluster's CAs and keys (the signers), encrypted for each control-plane node.
    /// </summary>
    public const string SignersSecret = "signers";

    /// <summary>The ConfigMap from which a recreated ControlPlane gets its status back.</summary>
    public const string StatusCopy = "status-copy";

    /// <summary>On a worker's ControlPlaneNode that was recreated: its earlier uids, one of which its certificate names.</summary>
    public const string FormerUidsAnnotation = "cpctl.dev/former-uids";

    /// <summary>The signerName of CertificateSigningRequests for a node's identity, <c>cpctl:agent:&lt;node&gt;</c>.</summary>
    public const string NodeSigner = "cpctl.dev/node";

    /// <summary>The signerName of CertificateSigningRequests for the client and serving certificates of workers' kubelets.</summary>
    public const string KubeletSigner = "cpctl.dev/kubelet";

    public const string ControlPlaneBootstrappers = "system:bootstrappers:cpctl:control-plane";

    public const string WorkerBootstrappers = "system:bootstrappers:cpctl:worker";

    /// <summary>The annotation on <see cref="SignersSecret"/> that holds the cluster id, which is needed to decrypt the entries.</summary>
    public const string ClusterIdAnnotation = "cpctl.dev/cluster-id";

    /// <summary>The annotation on <see cref="SignersSecret"/> that counts how often the cluster's CAs and keys have changed.</summary>
    public const string GenerationAnnotation = "cpctl.dev/generation";

    /// <summary>
    /// The annotation on <see cref="SignersSecret"/> that holds signed hashes of the Secret's encrypted entries (boxes), so that readers
    /// can detect forged ones. See <c>SignersSecretSignature</c>.
    /// </summary>
    public const string SignedBoxesAnnotation = "cpctl.dev/signed-boxes";

    /// <summary>
    /// The ControlPlane annotation with the key rotation that a user requested: NAME/ID, or NAME/ID/brought/FINGERPRINT with a
    /// user-supplied CA.
    /// </summary>
    public const string RotateAnnotation = "cpctl.dev/rotate";

    /// <summary>Set on the ControlPlane by <c>cpctl eject</c>: cpctl's agents will stop for good, so nothing may rely on them.</summary>
    public const string EjectingAnnotation = "cpctl.dev/ejecting";

    /// <summary>On the ControlPlane: when <c>cpctl restore --take-over</c> first copied the old cluster's Nodes.</summary>
    public const string NodesCopiedAnnotation = "cpctl.dev/nodes-copied-at";

    /// <summary>
    /// The annotation that binds a single-use bootstrap token to the first node that used it, by the fingerprint of that node's key. A node
    /// with another key can't use the token.
    /// </summary>
    public const string UsedByAnnotation = "cpctl.dev/used-by";

    /// <summary>
    /// The annotation on a bootstrap token that names the NodePool of nodes joining with it. It is on the token because a machine must not
    /// choose its own settings.
    /// </summary>
    public const string PoolAnnotation = "cpctl.dev/node-pool";

    /// <summary>The annotation on a worker's bootstrap token with the total number of workers that may join with it.</summary>
    public const string CountAnnotation = "cpctl.dev/count";

    /// <summary>The annotation on a limited-use bootstrap token with the number of workers that have joined with it.</summary>
    public const string AdmittedAnnotation = "cpctl.dev/admitted";

    /// <summary>Records on a limited-use bootstrap token which worker and key joined last, so a retried join counts once.</summary>
    public const string LastAdmittedAnnotation = "cpctl.dev/last-admitted";

    /// <summary>Set by <c>cpctl adopt</c> on a bootstrap token. It names the existing worker that alone may join with the token.</summary>
    public const string AdoptsAnnotation = "cpctl.dev/adopts";

    /// <summary>The annotation on a worker's ControlPlaneNode with the fingerprint of the key with which the worker joined.</summary>
    public const string IdentityAnnotation = "cpctl.dev/identity";

    /// <summary>
    /// The label on a worker's ControlPlaneNode. It lets lists exclude workers, because API servers can't select custom resources by spec
    /// fields. Workers admitted by an earlier cpctl lack the label; spec.role is authoritative.
    /// </summary>
    public const string WorkerLabel = "cpctl.dev/worker";

    public const string ZoneLabel = "topology.kubernetes.io/zone";

    /// <summary>Marks a ControlPlaneNode whose role changed: even if now a worker, it once had the cluster's private keys.</summary>
    public const string RoleChangedAnnotation = "cpctl.dev/role-changed";

    public const string SingleUseAnnotation = "cpctl.dev/single-use";
}
