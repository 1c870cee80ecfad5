using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Cpctl.Api.Contract.Text;
using Cpctl.Pki.Leaves;
using Cpctl.Pki.Signers;

namespace Cpctl.Pki.Inspection;

/// <summary>Finds the defects that make a certificate unusable, regardless of its origin. Pure.</summary>
internal static class CertificateDefectFinder
{
    /// <summary>The smallest RSA key size that is accepted for Kubernetes components.</summary>
    private const int LeastRsaBits = 2048;

    internal static string KeyText(X509Certificate2 certificate)
    {
        using var rsa = certificate.GetRSAPublicKey();
        return GoX509CompatibilityChecker.CurveOf(certificate.PublicKey) is { } curve
                ? $"ECDSA-{curve.Replace("P-", "P", StringComparison.Ordinal)}"
            : rsa is not null ? $"RSA-{rsa.KeySize}"
            : certificate.PublicKey.Oid.FriendlyName ?? "unknown";
    }

    /// <param name="place">The certificate's name in messages.</param>
    internal static IEnumerable<string> Of(X509Certificate2 certificate, string place, DateTimeOffset now)
    {
        var (from, to) = CertificateRenewalPolicy.Validity(certificate);
        if (now >= to)
            yield return $"{place}: expired at {ReadableTime.Seconds(to)}";

        if (now < from)
            yield return $"{place}: not valid before {ReadableTime.Seconds(from)}";

        foreach (var problem in GoX509CompatibilityChecker.Problems(certificate))
            yield return $"{place}: {problem}";

        using var rsa = certificate.GetRSAPublicKey();
        if (rsa is { KeySize: < LeastRsaBits })
            yield return $"{place}: its RSA key has {rsa.KeySize} bits; fewer than {LeastRsaBits} are rejected";

        // Check the signature algorithm, except for a root CA: clients do not verify a root's self-signature.
        if (
            !AuthorityBundle.IsSelfSigned(certificate)
            && certificate.SignatureAlgorithm.FriendlyName is { } algorithm
            && (
                algorithm.Contains("sha1", StringComparison.OrdinalIgnoreCase)
                || algorithm.Contains("md5", StringComparison.OrdinalIgnoreCase)
            )
        )
        {
            yield return $"{place}: signed with {algorithm}, which Kubernetes rejects";
        }

        if (
            !AuthorityBundle.IsAuthority(certificate)
            && LeafKeyUsageConverter.Of(certificate).HasFlag(LeafKeyUsage.Server)
            && SubjectAltNameNormalizer.Of(certificate).Count == 0
        )
        {
            yield return $"{place}: a server certificate without subject alternative names, which clients require";
        }

        if (
            AuthorityBundle.IsAuthority(certificate)
            && certificate.Extensions.OfType<X509KeyUsageExtension>().FirstOrDefault() is { } usage
            && !usage.KeyUsages.HasFlag(X509KeyUsageFlags.KeyCertSign)
        )
        {
            yield return $"{place}: a CA whose key usage does not allow it to sign certificates";
        }
    }

    /// <returns>False when a key in the chain cannot be read.</returns>
    private static bool TryBuild(X509Chain chain, X509Certificate2 certificate)
    {
        try
        {
            chain.Build(certificate);
            return true;
        }
        catch (CryptographicException)
        {
            return false;
        }
    }

    /// <summary>
    /// Whether <paramref name="issuer"/>'s key signed the certificate. Ignores validity periods; the issuer need not be a root.
    /// </summary>
    internal static bool IsSignedBy(X509Certificate2 certificate, X509Certificate2 issuer)
    {
        using var chain = new X509Chain();
        chain.ChainPolicy.TrustMode = X509ChainTrustMode.CustomRootTrust;
        chain.ChainPolicy.ExtraStore.Add(issuer);
        chain.ChainPolicy.RevocationMode = X509RevocationMode.NoCheck;
        chain.ChainPolicy.DisableCertificateDownloads = true;
        chain.ChainPolicy.VerificationFlags = X509VerificationFlags.AllFlags;
        if (!TryBuild(chain, certificate))
            return false;
        var isSelf = certificate.RawDataMemory.Span.SequenceEqual(issuer.RawDataMemory.Span);
        var signer = isSelf ? chain.ChainElements[0] : chain.ChainElements.ElementAtOrDefault(1);
        return signer is not null
            && signer.Certificate.RawDataMemory.Span.SequenceEqual(issuer.RawDataMemory.Span)
            && certificate.IssuerName.RawData.AsSpan().SequenceEqual(issuer.SubjectName.RawData)
            && chain.ChainElements[0].ChainElementStatus.All(status => status.Status != X509ChainStatusFlags.NotSignatureValid);
    }
}
