using System.Security.Cryptography;
using System.Text;

namespace Cpctl.KmsPlugin;

/// <summary>
/// Encrypts with AES-256-GCM, deriving one key for each id from a single secret. A plugin that restarts with a new id, like a KMS that
/// rotates its key, can still decrypt older data.
/// </summary>
internal sealed class KeyEncryption(string keyId, string secret)
{
    private const int Nonce = 12;
    private const int Tag = 16;

    /// <summary>The id of the key that encrypts.</summary>
    public string KeyId { get; } = keyId;

    public byte[] Encrypt(ReadOnlySpan<byte> plaintext)
    {
        var sealedText = new byte[Nonce + plaintext.Length + Tag];
        RandomNumberGenerator.Fill(sealedText.AsSpan(0, Nonce));
        using var cipher = Cipher(KeyId);
        cipher.Encrypt(sealedText.AsSpan(0, Nonce), plaintext, sealedText.AsSpan(Nonce, plaintext.Length), sealedText.AsSpan(^Tag..));
        return sealedText;
    }

    /// <exception cref="CryptographicException">The data was encrypted with another key.</exception>
    public byte[] Decrypt(string by, ReadOnlySpan<byte> sealedText)
    {
        var plaintext = new byte[sealedText.Length - Nonce - Tag];
        using var cipher = Cipher(by);
        cipher.Decrypt(sealedText[..Nonce], sealedText[Nonce..^Tag], sealedText[^Tag..], plaintext);
        return plaintext;
    }

    private AesGcm Cipher(string id) =>
        new(HKDF.DeriveKey(HashAlgorithmName.SHA256, Encoding.UTF8.GetBytes(secret), 32, info: Encoding.UTF8.GetBytes(id)), Tag);
}
