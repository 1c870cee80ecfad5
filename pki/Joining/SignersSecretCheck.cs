using Cpctl.Api.Contract.Resources;
using Cpctl.Pki.Signers;

namespace Cpctl.Pki.Joining;

/// <summary>
/// The result of verifying the Secret with the cluster's CAs and keys (the signers) against the copy on a node's disk. Pure.
/// </summary>
internal closed record SignersSecretCheck
{
    /// <summary>
    /// The Secret is authentic: a CA that this node trusts signed it, and its keys are not older than the keys on this node's disk.
    /// </summary>
    /// <param name="Boxes">The nodes' encrypted copies that the signature covers; any others are ignored.</param>
    internal sealed record VerifiedSecret(IReadOnlyDictionary<string, byte[]> Boxes) : SignersSecretCheck;

    /// <summary>
    /// The Secret has no signature, because an older cpctl wrote it. A node accepts it only if it has never seen a signed one.
    /// </summary>
    internal sealed record UnsignedSecret(IReadOnlyDictionary<string, byte[]> Boxes) : SignersSecretCheck;

    /// <summary>The Secret must not be used: its signature is missing or untrusted, or its keys are older than this node's.</summary>
    internal sealed record UntrustedSecret(string Why) : SignersSecretCheck;

    /// <param name="secret">The published Secret.</param>
    /// <param name="own">The CAs and keys on this node's disk.</param>
    internal static SignersSecretCheck Of(Secret secret, SignerSet own)
    {
        if (SignersSecretSignature.Of(secret) is not { } signed)
        {
            return own.IsAuthenticated
                ? new UntrustedSecret($"annotation {WellKnownNames.SignedBoxesAnnotation} is missing or can't be read")
                : new UnsignedSecret(secret.Data?.ToDictionary(StringComparer.Ordinal) ?? []);
        }

        return !signed.IsSignedBy(own.Cluster.Trusted.Select(authority => authority.Certificate), own.ClusterId)
                ? new UntrustedSecret("it is not signed by a cluster CA of this node")
            : signed.Generation < own.Generation
                ? new UntrustedSecret($"it has generation {signed.Generation}, and this node has generation {own.Generation}")
            : new VerifiedSecret(signed.Genuine(secret));
    }
}
