using Cpctl.Api.Contract.Resources;
using Cpctl.Pki.Rotation.Keys;
using Cpctl.Pki.Signers;

namespace Cpctl.Pki.Rotation;

/// <summary>Describes the cluster's CAs and keys for the ControlPlane's status, by fingerprint and without key material.</summary>
public static class KeysStatusBuilder
{
    /// <param name="signers">The cluster's CAs and keys, from their Secret or from this node's disk.</param>
    /// <param name="names">The names of the keys to describe.</param>
    /// <exception cref="ArgumentOutOfRangeException">A name is not that of a rotatable CA or key.</exception>
    public static ClusterKeysStatus Describe(SignerSet signers, IEnumerable<string> names) =>
        new()
        {
            Generation = signers.Generation,
            Lines = [.. names.Order(StringComparer.Ordinal).Select(name => Describe(signers, name))],
            KmsEndpoints = signers.Encryption.KmsEndpoints is { Count: > 0 } endpoints ? endpoints : null,
        };

    private static KeyRingStatus Describe(SignerSet signers, string name)
    {
        var rotated = RotationStrategies.Find(name)
            ?? throw new ArgumentOutOfRangeException(nameof(name), name, "nothing of that name is rotated");
        var ring = rotated.Of(signers);
        return new KeyRingStatus
        {
            Name = name,
            Active = ring.Active,
            Next = ring.Next,
            Retired = ring.Retired,
        };
    }
}
