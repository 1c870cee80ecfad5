using Cpctl.Agent.State;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.Agent.Certificates;

/// <summary>
/// Maintains the files that a node's pods need: certificates, trust bundles, encryption configuration and the copy of cpctl that launches
/// etcd.
/// </summary>
internal interface INodeCredentialsPreparer
{
    /// <summary>
    /// Updates the node's certificates, trust bundles, encryption configuration and etcd launcher for <paramref name="target"/>.
    /// Idempotent.
    /// </summary>
    /// <exception cref="IOException">A file could not be read or written.</exception>
    Task PrepareAsync(TargetRevision target, CancellationToken cancellationToken);

    /// <summary>
    /// Renews the node's certificates and leaves its other files alone. Uses the cluster settings stored on disk, and does nothing until
    /// they exist.
    /// </summary>
    /// <param name="asked">A request to renew early; null for none. Workers renew only on schedule.</param>
    /// <param name="cancellationToken">Checked between two certificates.</param>
    /// <exception cref="IOException">A file could not be read or written.</exception>
    Task RenewCertificatesAsync(CertificateRenewalRequest? asked, CancellationToken cancellationToken);

    /// <summary>
    /// The generation of the cluster's keys with which this node's certificates were last issued; null on a worker, and before the first
    /// rotation.
    /// </summary>
    ClusterKeysStatus? Keys => null;

    /// <summary>The status of the signers (the cluster's CA and signing keys) on disk; null on a worker, which has none.</summary>
    NodeSigningKeysStatus? Signers => null;

    /// <summary>The node's certificates as of the last check.</summary>
    IReadOnlyList<CertificateStatus> Certificates { get; }
}
