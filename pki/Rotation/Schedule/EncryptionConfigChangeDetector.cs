using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Pki.Signers;

namespace Cpctl.Pki.Rotation.Schedule;

/// <summary>
/// Detects a change of the encrypted resources or of the KMS in the spec. Such a change is applied as a rotation of the encryption key:
/// every API server can decrypt with the next key before any uses it, and the old key is dropped when nothing in etcd needs it.
/// </summary>
internal static class EncryptionConfigChangeDetector
{
    /// <param name="controlPlane">
    /// The current ControlPlane. While its spec is invalid, no rotation is due, because nothing could be rolled out.
    /// </param>
    /// <param name="keys">The published keys, or those on this node's disk.</param>
    /// <param name="nodes">
    /// Every ControlPlaneNode. All agents must support the change; older agents encrypt only Secrets and can't use a KMS.
    /// </param>
    public static bool IsDue(ControlPlane controlPlane, EncryptionKeys keys, IReadOnlyCollection<ControlPlaneNode> nodes)
    {
        var (wanted, active) = (controlPlane.Spec.Encryption, keys.Active);
        return (!wanted.Resources.ToHashSet(StringComparer.Ordinal).SetEquals(active.Resources) || wanted.Kms != active.Kms)
            && nodes
                .Where(node => node.Spec.Role == NodeRoles.ControlPlane)
                .All(node => HasCapability(node, AgentCapabilitiesStatus.EncryptedResources))
            && (wanted.Kms is null || KmsReadiness.Problem([wanted.Kms.Endpoint], nodes) is null)
            && ControlPlaneRules.Check(controlPlane.Spec).Count == 0;
    }

    /// <summary>
    /// Whether a rotation's pending encryption key must be replaced because the spec no longer names its KMS. That KMS's plugin may be
    /// gone, and API servers would wait for it forever. Replacing the key is safe until an API server encrypts with it.
    /// </summary>
    /// <param name="context">The rotation.</param>
    /// <param name="settings">
    /// The settings for a replacement key. While the spec's new KMS does not answer, they may still name the pending key's KMS.
    /// </param>
    public static bool IsWithdrawn(RotationContext context, Func<PkiSettings> settings) =>
        context.Rotation.Name == RotationName.Encryption
        && context.Signers.Encryption.Next?.Kms is { } kms
        && kms != context.ControlPlane.Spec.Encryption.Kms
        && kms != settings().Kms;

    internal static bool HasCapability(ControlPlaneNode node, string capability) =>
        node.Status is { Capabilities: { } told } status
        && told.AgentVersion == status.AgentVersion
        && told.Names.Contains(capability, StringComparer.Ordinal);
}
