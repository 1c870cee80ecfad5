using System.Security.Cryptography;
using System.Text;

namespace Cpctl.Recovery.Age;

/// <summary>
/// One "-> TYPE ARGUMENT…" entry in the header of an age-encrypted file. Its body is the file key, wrapped for one recipient.
/// </summary>
internal sealed record AgeStanza(IReadOnlyList<string> Arguments, byte[] Body)
{
    private const string X25519Type = "X25519";
    private const int KeySize = 32;
    private static readonly byte[] Info = Encoding.ASCII.GetBytes("age-encryption.org/v1/X25519");

    /// <summary>The all-zero nonce for wrapping the file key. Each wrap key is used only once, so a fixed nonce is safe.</summary>
    private static readonly byte[] Nonce = new byte[12];

    /// <summary>A hash that identifies the stanza, and therefore its file. The hash is not secret.</summary>
    public string Id =>
        AgeBase64.Encode(SHA256.HashData(Encoding.ASCII.GetBytes($"{string.Join(' ', Arguments)}\n{AgeBase64.Encode(Body)}")));

    public static AgeStanza Wrap(ReadOnlySpan<byte> fileKey, AgeRecipient recipient)
    {
        var ephemeral = RandomNumberGenerator.GetBytes(X25519Curve.Size);
        var share = X25519Curve.PublicOf(ephemeral);
        using var cipher = new ChaCha20Poly1305(WrapKey(X25519Curve.SharedSecret(ephemeral, recipient.Point), share, recipient));
        var body = new byte[fileKey.Length + AgeChunkCipher.TagSize];
        cipher.Encrypt(Nonce, fileKey, body.AsSpan(0, fileKey.Length), body.AsSpan(fileKey.Length));
        return new AgeStanza([X25519Type, AgeBase64.Encode(share)], body);
    }

    /// <returns>The file key; null when it is not wrapped for this identity.</returns>
    /// <exception cref="FormatException">The stanza is a malformed X25519 stanza.</exception>
    public byte[]? TryUnwrap(AgeIdentity identity)
    {
        if (Arguments[0] != X25519Type)
            return null;

        if (
            Arguments.Count != 2
            || AgeBase64.Decode(Arguments[1]) is not { Length: X25519Curve.Size } share
            || Body.Length != AgeHeader.FileKeySize + AgeChunkCipher.TagSize
        )
        {
            throw new FormatException("an X25519 stanza has the wrong size");
        }

        var fileKey = new byte[AgeHeader.FileKeySize];
        try
        {
            using var cipher = new ChaCha20Poly1305(WrapKey(X25519Curve.SharedSecret(identity.Scalar, share), share, identity.Recipient));
            cipher.Decrypt(Nonce, Body.AsSpan(0, fileKey.Length), Body.AsSpan(fileKey.Length), fileKey);
            return fileKey;
        }
        catch (CryptographicException)
        {
            return null;
        }
    }

    private static byte[] WrapKey(byte[] secret, byte[] share, AgeRecipient recipient) =>
        HKDF.DeriveKey(HashAlgorithmName.SHA256, secret, KeySize, salt: [.. share, .. recipient.Point], Info);
}
