using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Cpctl.Pki.Signers;

namespace Cpctl.Pki.Leaves;

internal static class LeafSigner
{
    /// <summary>Issues a leaf certificate for <paramref name="publicKey"/>. It never outlives its CA.</summary>
    /// <exception cref="CryptographicException">The CA has expired.</exception>
    internal static X509Certificate2 Sign(LeafSpec spec, PublicKey publicKey, CaKeyPair authority, TimeSpan validity, DateTimeOffset now)
    {
        var (authorityFrom, authorityTo) = CertificateRenewalPolicy.Validity(authority.Certificate);
        if (now >= authorityTo)
        {
            throw new CryptographicException(
                $"the CA {authority.Certificate.Subject} expired on {authorityTo:yyyy-MM-dd} and can no longer sign"
            );
        }

        var from = Later(now - CaKeyPair.ClockSkew, authorityFrom);
        var to = spec.LivesAsAuthority ? authorityTo : Earlier(now + validity, authorityTo);
        var request = new CertificateRequest(
            DistinguishedName.Of(spec.CommonName, spec.Organization, spec.FurtherOrganization),
            publicKey,
            authority.Key.Hash
        );
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(false, false, 0, critical: true));
        request.CertificateExtensions.Add(new X509KeyUsageExtension(KeyUsage(publicKey), critical: true));
        request.CertificateExtensions.Add(LeafKeyUsageConverter.ToExtension(spec.Use));
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(publicKey, critical: false));
        request.CertificateExtensions.Add(
            X509AuthorityKeyIdentifierExtension.CreateFromSubjectKeyIdentifier(KeyIdentifier(authority.Certificate))
        );
        if (spec.Names.Count > 0)
            request.CertificateExtensions.Add(SubjectAltNameNormalizer.ToExtension(spec.Names));

        return request.Create(authority.Certificate.SubjectName, authority.Key.Generator(), from, to, SerialNumber.Next());
    }

    /// <summary>Builds the PEM content of a certificate file: the leaf certificate, then the CA certificates that go with it.</summary>
    internal static string Chain(X509Certificate2 leaf, CaKeyPair authority, bool includeAuthority) =>
        AuthorityBundle.ToPem(Followers(authority, includeAuthority).Prepend(leaf));

    /// <summary>
    /// Returns the CA certificates to append to a leaf certificate's file. For an intermediate CA, these are its chain without the root. A
    /// root CA is appended only if the caller asks for it, so that joining nodes can check the root against their CA hash.
    /// </summary>
    internal static IReadOnlyList<X509Certificate2> Followers(CaKeyPair authority, bool includeAuthority) =>
        authority.Path is [_, ..] path ? path
        : includeAuthority ? [authority.Certificate]
        : [];

    /// <summary>
    /// Returns the CA's subject key identifier for use in a leaf. If the CA has none, returns the conventional hash of its key: verifiers
    /// accept that hash, and it distinguishes the CA from a successor with the same name.
    /// </summary>
    private static X509SubjectKeyIdentifierExtension KeyIdentifier(X509Certificate2 authority) =>
        authority.Extensions.OfType<X509SubjectKeyIdentifierExtension>().FirstOrDefault()
        ?? new X509SubjectKeyIdentifierExtension(authority.PublicKey, critical: false);

    private static X509KeyUsageFlags KeyUsage(PublicKey key)
    {
        using var rsa = key.GetRSAPublicKey();
        return rsa is null ? X509KeyUsageFlags.DigitalSignature : X509KeyUsageFlags.DigitalSignature | X509KeyUsageFlags.KeyEncipherment;
    }

    private static DateTimeOffset Later(DateTimeOffset a, DateTimeOffset b) => a > b ? a : b;

    private static DateTimeOffset Earlier(DateTimeOffset a, DateTimeOffset b) => a < b ? a : b;
}
