using System.Security.Cryptography.X509Certificates;
using Cpctl.Pki.Signers;

namespace Cpctl.Recovery.Bundles;

/// <summary>
/// Identifies a backup bundle's cluster by its CA. The CA signs the bundle's manifest, which lists the SHA-256 of every other file. Bundles
/// of earlier releases are unsigned, and anyone can create an unsigned bundle.
/// </summary>
public sealed class BundleCaIdentity
{
    private readonly SignedJson? _signed;
    private readonly CaKeyRing _held;

    /// <param name="signed">The manifest; null when it has no signatures.</param>
    /// <param name="held">The cluster CAs whose keys are in the bundle.</param>
    internal BundleCaIdentity(SignedJson? signed, CaKeyRing held) => (_signed, _held) = (signed, held);

    public bool IsSigned => _signed is not null;

    /// <summary>The pin (public key hash) of the cluster CA that issues certificates in a cluster restored from this backup.</summary>
    public AuthorityPin Pin => _held.Active.Pin;

    /// <summary>Whether the backup's signature was made by the cluster CA that is stored in the backup itself.</summary>
    internal bool IsSignedByItsOwn => IsSignedBy(_held);

    /// <summary>Whether the backup is signed by one of the given trusted CAs.</summary>
    public bool IsSignedBy(CaKeyRing authorities) => IsSignedBy(authorities.Trusted.Select(authority => authority.Certificate));

    /// <summary>
    /// Whether the backup comes from the CA with this pin (public key hash). The backup must contain that CA's private key, and a signed
    /// backup must be signed by it. An unsigned backup passes, because only a holder of the key could have included it.
    /// </summary>
    public bool IsOf(AuthorityPin pin) =>
        _held.Trusted.Any(authority => authority.Pin == pin && (!IsSigned || IsSignedBy([authority.Certificate])));

    private bool IsSignedBy(IEnumerable<X509Certificate2> authorities) => _signed?.IsSignedBy(authorities) == true;
}
