using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Cpctl.Api.Contract;

namespace Cpctl.Pki.Signers;

/// <summary>Reads CA bundles: concatenated PEM certificates, the signing CA first.</summary>
public static class AuthorityBundle
{
    /// <summary>The SHA-256 fingerprint (<see cref="CaKeyPair.Fingerprint"/>) of each CA in a PEM bundle, in order.</summary>
    /// <exception cref="CryptographicException">The text is not PEM.</exception>
    public static IReadOnlyList<string> Fingerprints(string pem) => [.. Read(pem).Select(Fingerprint)];

    /// <exception cref="CryptographicException">The text is not PEM.</exception>
    public static X509Certificate2Collection Read(string pem) => [.. PureCalls.Current.Call(pem, Parse)];

    private static X509Certificate2Collection Parse(string pem)
    {
        var certificates = new X509Certificate2Collection();
        certificates.ImportFromPem(pem);
        return certificates;
    }

    /// <summary>Whether the certificate's basic constraints mark it as a CA; false when they cannot be decoded.</summary>
    public static bool IsAuthority(X509Certificate2 certificate)
    {
        try
        {
            return certificate.Extensions.OfType<X509BasicConstraintsExtension>().FirstOrDefault() is { CertificateAuthority: true };
        }
        catch (CryptographicException)
        {
            return false;
        }
    }

    internal static string ToPem(IEnumerable<X509Certificate2> certificates) =>
        string.Concat(certificates.Select(one => one.ExportCertificatePem() + "\n"));

    internal static string Fingerprint(X509Certificate2 certificate) =>
        Convert.ToHexStringLower(SHA256.HashData(certificate.RawDataMemory.Span));

    /// <summary>
    /// Whether the subject equals the issuer, and the key identifiers match if present. Names alone are not enough, because a CA may be
    /// signed by a predecessor with the same name. The signature is not verified, as clients do not verify a root's either.
    /// </summary>
    internal static bool IsSelfSigned(X509Certificate2 certificate)
    {
        var own = certificate.Extensions.OfType<X509SubjectKeyIdentifierExtension>().FirstOrDefault()?.SubjectKeyIdentifierBytes;
        var signer = certificate.Extensions.OfType<X509AuthorityKeyIdentifierExtension>().FirstOrDefault()?.KeyIdentifier;
        return certificate.SubjectName.RawData.AsSpan().SequenceEqual(certificate.IssuerName.RawData)
            && (own is not { } mine || signer is not { } theirs || mine.Span.SequenceEqual(theirs.Span));
    }
}
