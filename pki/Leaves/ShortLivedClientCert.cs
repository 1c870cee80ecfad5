using System.Security.Cryptography;
using Cpctl.Pki.Signers;

namespace Cpctl.Pki.Leaves;

/// <summary>Issues a short-lived client certificate directly from a CA.</summary>
public static class ShortLivedClientCert
{
    /// <summary>The usual lifetime of a short-lived client certificate, long enough for one operation.</summary>
    public static readonly TimeSpan Usual = TimeSpan.FromMinutes(10);

    /// <returns>Certificate and private key, PEM.</returns>
    /// <exception cref="CryptographicException">The CA has expired.</exception>
    public static (string Certificate, string Key) Sign(
        CaKeyPair authority,
        CaKind kind,
        string commonName,
        string? organization,
        TimeSpan life,
        TimeProvider time
    )
    {
        var key = PrivateKey.Create(authority.Key.Algorithm);
        var spec = new LeafSpec
        {
            Name = "momentary",
            Issuer = kind,
            CommonName = commonName,
            Organization = organization,
            Use = LeafKeyUsage.Client,
        };
        using var leaf = LeafSigner.Sign(spec, key.PublicKey, authority, life, time.GetUtcNow());
        return (leaf.ExportCertificatePem(), key.ToPem());
    }
}
