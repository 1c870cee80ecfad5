using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Cpctl.Pki.Signers;

namespace Cpctl.Pki.Leaves;

/// <summary>The public details of a certificate, for display and status.</summary>
public sealed record CertificateSummary
{
    /// <summary>The subject's distinguished name.</summary>
    public required string Subject { get; init; }

    /// <summary>The subject alternative names, sorted: lowercase host names and IP addresses.</summary>
    public required IReadOnlyList<string> Names { get; init; }

    /// <summary>The distinguished name of the CA that signed the certificate.</summary>
    public required string Issuer { get; init; }

    public required DateTimeOffset NotBefore { get; init; }

    public required DateTimeOffset NotAfter { get; init; }

    /// <summary>When the certificate is due for renewal, according to <see cref="CertificateRenewalPolicy"/>.</summary>
    public required DateTimeOffset RenewAt { get; init; }

    /// <summary>SHA-256 of the certificate, 64 hexadecimal digits.</summary>
    public required string Fingerprint { get; init; }

    public static CertificateSummary Of(X509Certificate2 certificate, TimeSpan? renewBefore)
    {
        var (from, to) = CertificateRenewalPolicy.Validity(certificate);
        return new CertificateSummary
        {
            Subject = certificate.Subject,
            Names = [.. SubjectAltNameNormalizer.Of(certificate)],
            Issuer = certificate.Issuer,
            NotBefore = from.ToUniversalTime(),
            NotAfter = to.ToUniversalTime(),
            RenewAt = CertificateRenewalPolicy.DueAt(certificate, renewBefore).ToUniversalTime(),
            Fingerprint = Convert.ToHexStringLower(SHA256.HashData(certificate.RawDataMemory.Span)),
        };
    }
}

/// <summary>A CA that a node trusts, and the bundle file that lists it.</summary>
/// <param name="Name">
/// The trust bundle's name: ca, etcd/ca or front-proxy-ca. For a CA that is not the active one, "(next)" or "(retired)" is appended.
/// </param>
/// <param name="Path">The path of the trust bundle's file.</param>
/// <param name="Certificate">The CA's certificate.</param>
public sealed record TrustedCaSummary(string Name, string Path, CertificateSummary Certificate)
{
    /// <summary>Lists the active, next and retired certificates of one CA, in that order.</summary>
    internal static IEnumerable<TrustedCaSummary> Of(CaKeyRing ring, string name, string path)
    {
        yield return One(name, path, ring.Active.Certificate);
        if (ring.Next is { } next)
            yield return One($"{name} (next)", path, next.Certificate);

        var generation = 0;
        foreach (var retired in ring.Retired)
            yield return One(Retired(name, generation++), path, retired.Certificate);
    }

    /// <summary>Lists the CAs in a trust bundle, for a node that has no CA keys. The first certificate is taken as the active CA.</summary>
    public static IEnumerable<TrustedCaSummary> OfBundle(X509Certificate2Collection bundle, string name, string path) =>
        bundle.Select((authority, index) => One(index == 0 ? name : Other(name, index), path, authority));

    private static string Retired(string name, int generation) =>
        generation == 0 ? $"{name} (retired)" : $"{name} (retired {generation + 1})";

    private static string Other(string name, int index) => index == 1 ? $"{name} (trusted)" : $"{name} (trusted {index})";

    private static TrustedCaSummary One(string name, string path, X509Certificate2 certificate) =>
        new(name, path, CertificateSummary.Of(certificate, renewBefore: null));
}
