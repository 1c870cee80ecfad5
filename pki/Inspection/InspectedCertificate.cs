using System.Security.Cryptography.X509Certificates;
using Cpctl.Pki.Leaves;
using Cpctl.Pki.Signers;

namespace Cpctl.Pki.Inspection;

public sealed record InspectedCertificate
{
    /// <summary>Names the certificate's place in the file: the first certificate, an issuer, or a kubeconfig's user or cluster.</summary>
    public required string Place { get; init; }

    public required CertificateSummary Certificate { get; init; }

    public required bool IsAuthority { get; init; }

    /// <summary>The key's algorithm and size, such as ECDSA-P256 or RSA-2048.</summary>
    public required string Key { get; init; }

    /// <summary>The certificate's extended key usages: Client, Server, both, or None.</summary>
    public required LeafKeyUsage Uses { get; init; }

    /// <summary>Whether the private key that was found matches the certificate; null when no key was found.</summary>
    public bool? HasItsKey { get; init; }

    internal static InspectedCertificate Of(string place, X509Certificate2 certificate, bool? hasItsKey) =>
        new()
        {
            Place = place,
            Certificate = CertificateSummary.Of(certificate, renewBefore: null),
            IsAuthority = AuthorityBundle.IsAuthority(certificate),
            Key = CertificateDefectFinder.KeyText(certificate),
            Uses = LeafKeyUsageConverter.Of(certificate),
            HasItsKey = hasItsKey,
        };
}
