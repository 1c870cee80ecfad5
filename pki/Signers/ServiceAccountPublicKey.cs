using System.Security.Cryptography;

namespace Cpctl.Pki.Signers;

/// <summary>The public half of a service-account key, which verifies the key's tokens.</summary>
internal sealed class ServiceAccountPublicKey : IDisposable
{
    private readonly AsymmetricAlgorithm _key;

    private ServiceAccountPublicKey(AsymmetricAlgorithm key) => _key = key;

    /// <summary>SHA-256 of the SubjectPublicKeyInfo, 64 hexadecimal digits.</summary>
    internal string Fingerprint => Convert.ToHexStringLower(SHA256.HashData(_key.ExportSubjectPublicKeyInfo()));

    /// <exception cref="CryptographicException">Not a public key of a known algorithm.</exception>
    internal static ServiceAccountPublicKey FromPem(string pem) =>
        PrivateKey.Import(pem, "public", key => new ServiceAccountPublicKey(key));

    /// <summary>Whether this key signed the token. Only the algorithm that matches the key's type is accepted.</summary>
    internal bool Verifies(ReadOnlySpan<byte> content, ReadOnlySpan<byte> signature) =>
        _key switch
        {
            ECDsa { KeySize: 384 } ecdsa => ecdsa.VerifyData(content, signature, HashAlgorithmName.SHA384),
            ECDsa ecdsa => ecdsa.VerifyData(content, signature, HashAlgorithmName.SHA256),
            RSA rsa => rsa.VerifyData(content, signature, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1),
            _ => false,
        };

    public void Dispose() => _key.Dispose();
}
