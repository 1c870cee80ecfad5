using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.Pki.Signers;

public sealed class CaKeyPair
{
    /// <summary>
    /// How far certificates are backdated, so that they are valid at once on a node whose clock is behind, for example by an hour of
    /// daylight saving time.
    /// </summary>
    internal static readonly TimeSpan ClockSkew = TimeSpan.FromHours(2);

    private CaKeyPair(X509Certificate2 certificate, PrivateKey key, IReadOnlyList<X509Certificate2> issuers) =>
        (Certificate, Key, Issuers) = (certificate, key, issuers);

    /// <summary>The CA's certificate, without the private key.</summary>
    public X509Certificate2 Certificate { get; }

    /// <summary>The CA's issuers up to the root; empty for a self-signed CA. The cluster does not trust them.</summary>
    public IReadOnlyList<X509Certificate2> Issuers { get; }

    public PrivateKey Key { get; }

    public string CertificatePem => AuthorityBundle.ToPem([Certificate]);

    /// <summary>The certificates of <see cref="Issuers"/>, concatenated PEM; null without any.</summary>
    internal string? IssuersPem => Issuers.Count == 0 ? null : AuthorityBundle.ToPem(Issuers);

    /// <summary>The chain that must accompany a leaf for clients that trust only the root; empty when this CA is the root.</summary>
    internal IReadOnlyList<X509Certificate2> Path => Issuers.Count == 0 ? [] : [Certificate, .. Issuers.SkipLast(1)];

    /// <summary>SHA-256 of the certificate, 64 hexadecimal digits. Tells a CA from its successors, which have the same name.</summary>
    public string Fingerprint => AuthorityBundle.Fingerprint(Certificate);

    public AuthorityPin Pin => AuthorityPin.Of(Certificate);

    /// <summary>The common name of each kind of CA, as in kubeadm: kubernetes, etcd-ca, front-proxy-ca.</summary>
    public static string CommonName(CaKind kind) =>
        kind switch
        {
            CaKind.Cluster => "kubernetes",
            CaKind.Etcd => "etcd-ca",
            CaKind.FrontProxy => "front-proxy-ca",
            _ => throw new ArgumentOutOfRangeException(nameof(kind)),
        };

    public static CaKeyPair Create(CaKind kind, KeyAlgorithm algorithm, TimeSpan validity, TimeProvider time)
    {
        var key = PrivateKey.Create(algorithm);
        var request = key.Request(DistinguishedName.Of(CommonName(kind), organization: null));
        // Set path length 0 to forbid sub-CAs. This CA can still sign a successor with the same name, which the limit does not count.
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, true, 0, critical: true));
        request.CertificateExtensions.Add(
            new X509KeyUsageExtension(
                X509KeyUsageFlags.KeyCertSign | X509KeyUsageFlags.CrlSign | X509KeyUsageFlags.DigitalSignature,
                critical: true
            )
        );
        var identifier = new X509SubjectKeyIdentifierExtension(request.PublicKey, critical: false);
        request.CertificateExtensions.Add(identifier);
        request.CertificateExtensions.Add(X509AuthorityKeyIdentifierExtension.CreateFromSubjectKeyIdentifier(identifier));
        var now = time.GetUtcNow();
        var certificate = request.Create(request.SubjectName, key.Generator(), now - ClockSkew, now + validity, SerialNumber.Next());
        return new CaKeyPair(certificate, key, []);
    }

    /// <param name="certificates">PEM: the CA's certificate, then <see cref="Issuers"/>.</param>
    /// <param name="key">The CA's private key, unencrypted PEM.</param>
    /// <exception cref="CryptographicException">Unreadable, or the key does not belong to the certificate.</exception>
    public static CaKeyPair FromPem(string certificates, string key)
    {
        var chain = AuthorityBundle.Read(certificates);
        var authority =
            chain.Count > 0
                ? new CaKeyPair(chain[0], PrivateKey.FromPem(key), [.. chain.Skip(1)])
                : throw new CryptographicException("no certificate in PEM");
        return authority.Key.BelongsTo(authority.Certificate)
            ? authority
            : throw new CryptographicException($"the key is not that of authority {authority.Certificate.Subject}");
    }

    public override string ToString() => $"authority {Certificate.Subject} {Pin}";
}
