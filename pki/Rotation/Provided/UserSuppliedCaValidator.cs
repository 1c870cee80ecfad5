using System.Security.Cryptography.X509Certificates;
using Cpctl.Pki.Import;
using Cpctl.Pki.Signers;

namespace Cpctl.Pki.Rotation.Provided;

/// <summary>Checks whether a user-supplied CA can replace the cluster's current CA. Pure.</summary>
internal static class UserSuppliedCaValidator
{
    /// <param name="brought">The user-supplied CA.</param>
    /// <param name="kind">The CA that it should replace.</param>
    /// <param name="inUse">The cluster's CAs, as far as they are known.</param>
    /// <returns>One sentence per problem; empty when the CA is usable.</returns>
    public static IReadOnlyList<string> Problems(
        CaKeyPair brought,
        CaKind kind,
        IEnumerable<(CaKind Kind, X509Certificate2 Certificate)> inUse
    )
    {
        var same = inUse.Where(other => brought.Key.BelongsTo(other.Certificate)).ToList();
        var own = same.Where(other => other.Kind == kind).ToList();
        return
        [
            .. own.Any(other => AuthorityBundle.Fingerprint(other.Certificate) == brought.Fingerprint)
                ? [$"{brought.Certificate.Subject} is the {Title(kind)} already"]
            : own.Count > 0
                ?
                [
                    $"{brought.Certificate.Subject} has the same key as the current {Title(kind)}: "
                        + "a rotation must replace the key, not only the certificate",
                ]
            : Array.Empty<string>(),
            .. same.Select(other => other.Kind)
                .Where(other => other != kind)
                .Distinct()
                .Select(other =>
                    $"{brought.Certificate.Subject} has the same key as the {Title(other)}: "
                    + "a certificate of one would be accepted as one of the other"
                ),
        ];
    }

    /// <summary>
    /// Returns the reasons why a user-supplied CA can't be used. It is validated as for a new cluster, and checked for conflicts with every
    /// CA that the cluster already trusts.
    /// </summary>
    internal static IReadOnlyList<string> Problems(CaKeyPair brought, CaKind kind, SignerSet signers, DateTimeOffset now) =>
        [
            .. CaCertificateValidator.Problems([brought.Certificate, .. brought.Issuers], brought.Certificate.Subject, now),
            .. Problems(
                brought,
                kind,
                Enum.GetValues<CaKind>().SelectMany(ring => signers[ring].Trusted.Select(authority => (ring, authority.Certificate)))
            ),
        ];

    private static string Title(CaKind kind) => RotationName.Title(RotationName.Of(kind));
}
