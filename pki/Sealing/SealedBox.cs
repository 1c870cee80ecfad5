using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.Pki.Sealing;

/// <summary>
/// Encrypts data to one node's public key (ephemeral ECDH P-256, HKDF-SHA256 over both public keys, AES-256-GCM). The result, called a
/// sealed box, is bound to the cluster id and the node name, so it cannot be reused for another cluster or node.
/// </summary>
public static class SealedBox
{
    private const string Algorithm = "ECDH-P256+HKDF-SHA256+AES-256-GCM";
    private const int TagBytes = 16;

    /// <returns>The encrypted content as JSON, which is safe to publish.</returns>
    public static byte[] Seal(ReadOnlySpan<byte> content, SealingPublicKey recipient, Guid clusterId, string node)
    {
        using var ephemeral = ECDiffieHellman.Create(ECCurve.NamedCurves.nistP256);
        using var to = recipient.Open();
        var ephemeralKey = ephemeral.ExportSubjectPublicKeyInfo();
        var context = Context(clusterId, node);
        var secret = Derive(ephemeral, to, ephemeralKey, recipient.PublicKeyInfo, context);

        // Use a random nonce. A constant would do for this single-use key, but a random nonce is free and stays safe if the key is reused.
        var nonce = RandomNumberGenerator.GetBytes(AesGcm.NonceByteSizes.MaxSize);
        var cipher = new byte[content.Length];
        var tag = new byte[TagBytes];
        using (var aes = new AesGcm(secret, TagBytes))
            aes.Encrypt(nonce, content, cipher, tag, context);

        CryptographicOperations.ZeroMemory(secret);
        var document = new SealedBoxDocument(
            Algorithm,
            recipient.Fingerprint,
            ephemeralKey,
            nonce,
            [.. cipher, .. tag],
            recipient.PublicKeyInfo
        );
        return JsonSerializer.SerializeToUtf8Bytes(document, SealedBoxJson.Default.SealedBoxDocument);
    }

    /// <exception cref="CryptographicException">The data is malformed, was altered, or is for another key, cluster or node.</exception>
    public static byte[] Open(ReadOnlySpan<byte> box, SealingKey key, Guid clusterId, string node)
    {
        var document = Parse(box) ?? throw new CryptographicException("this is not a sealed box");
        if (document.Recipient != key.PublicKey.Fingerprint)
            throw new CryptographicException($"the box is sealed to {document.Recipient}, this node's key is {key.PublicKey.Fingerprint}");

        using var ephemeral = new SealingPublicKey(document.Ephemeral).Open();
        var context = Context(clusterId, node);
        var secret = Derive(key.Key, ephemeral, document.Ephemeral, key.PublicKey.PublicKeyInfo, context);
        var cipher = document.Content.AsSpan();
        var content = new byte[cipher.Length - TagBytes];
        using (var aes = new AesGcm(secret, TagBytes))
            aes.Decrypt(document.Nonce, cipher[..^TagBytes], cipher[^TagBytes..], content, context);

        CryptographicOperations.ZeroMemory(secret);
        return content;
    }

    /// <summary>The fingerprint of the key for which a sealed box is encrypted; null when the bytes are not a sealed box.</summary>
    public static string? RecipientOf(ReadOnlySpan<byte> box) => Parse(box)?.Recipient;

    /// <summary>
    /// The public key for which a sealed box is encrypted, needed to encrypt its replacement; null when the bytes are not a sealed box or
    /// lack the key.
    /// </summary>
    public static SealingPublicKey? RecipientKeyOf(ReadOnlySpan<byte> box) =>
        Parse(box) is { RecipientKey: { } info } document && new SealingPublicKey(info) is var key && key.Fingerprint == document.Recipient
            ? key
            : null;

    private static SealedBoxDocument? Parse(ReadOnlySpan<byte> box) =>
        JsonRecordReader.TryRead(box, SealedBoxJson.Default.SealedBoxDocument)
            is { Algorithm: Algorithm, Content.Length: >= TagBytes } document
        && document.Nonce.Length == AesGcm.NonceByteSizes.MaxSize
            ? document
            : null;

    private static byte[] Context(Guid clusterId, string node) => Encoding.UTF8.GetBytes($"cpctl.dev/sealed-box/v1\n{clusterId}\n{node}");

    private static byte[] Derive(ECDiffieHellman own, ECDiffieHellman other, byte[] ephemeral, byte[] recipient, byte[] context)
    {
        using var otherPublic = other.PublicKey;
        var shared = own.DeriveRawSecretAgreement(otherPublic);
        var key = HKDF.DeriveKey(HashAlgorithmName.SHA256, shared, 32, salt: [.. ephemeral, .. recipient], info: context);
        CryptographicOperations.ZeroMemory(shared);
        return key;
    }
}

/// <param name="Algorithm">The encryption algorithm.</param>
/// <param name="Recipient">Fingerprint of the key it is sealed to.</param>
/// <param name="Ephemeral">The sender's one-time public key, SubjectPublicKeyInfo.</param>
/// <param name="Nonce">12 bytes.</param>
/// <param name="Content">Ciphertext and tag.</param>
/// <param name="RecipientKey">The key that <paramref name="Recipient"/> is the fingerprint of, SubjectPublicKeyInfo.</param>
internal sealed record SealedBoxDocument(
    string Algorithm,
    string Recipient,
    byte[] Ephemeral,
    byte[] Nonce,
    byte[] Content,
    byte[]? RecipientKey = null
);
