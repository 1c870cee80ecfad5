using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Cpctl.Pki.Signers;

/// <summary>
/// Signs data with every trusted key of the cluster CA, and verifies such signatures. Signatures are a map by CA fingerprint. Consecutive
/// rotation steps always share a trusted key, so a node that is one step behind can still verify the data.
/// </summary>
public static class ClusterCaSignatures
{
    /// <param name="signers">The cluster's CAs and keys; only the cluster CA's keys are used.</param>
    /// <param name="content">The data. It must begin with a label for its purpose, so that the signature fits no other purpose.</param>
    public static IReadOnlyDictionary<string, byte[]> Sign(SignerSet signers, byte[] content) =>
        signers.Cluster.Trusted.ToDictionary(
            authority => authority.Fingerprint,
            authority => authority.Key.Sign(content),
            StringComparer.Ordinal
        );

    /// <summary>Whether one of the given CAs signed the content.</summary>
    public static bool IsSignedBy(
        IReadOnlyDictionary<string, byte[]> signatures,
        IEnumerable<X509Certificate2> authorities,
        byte[] content
    ) =>
        authorities.Any(authority =>
            signatures.TryGetValue(AuthorityBundle.Fingerprint(authority), out var signature)
            && signature is { Length: > 0 }
            && Verifies(authority, content, signature)
        );

    private static bool Verifies(X509Certificate2 authority, byte[] content, byte[] signature)
    {
        using var ecdsa = authority.GetECDsaPublicKey();
        if (ecdsa is not null)
            return ecdsa.VerifyData(content, signature, ecdsa.KeySize == 384 ? HashAlgorithmName.SHA384 : HashAlgorithmName.SHA256);

        using var rsa = authority.GetRSAPublicKey();
        return rsa?.VerifyData(content, signature, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1) == true;
    }
}
