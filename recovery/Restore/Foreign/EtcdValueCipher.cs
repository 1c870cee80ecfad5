using System.Security.Cryptography;
using Cpctl.Api.Contract.Resources;
using Cpctl.Pki.Signers;
using Org.BouncyCastle.Crypto.Engines;
using Org.BouncyCastle.Crypto.Macs;
using Org.BouncyCastle.Crypto.Parameters;

namespace Cpctl.Recovery.Restore.Foreign;

/// <summary>Decrypts values that an API server encrypted. Source: k8s.io/apiserver/pkg/storage/value/encrypt (aes, secretbox).</summary>
internal static class EtcdValueCipher
{
    private const int Block = 16;
    private const int GcmNonce = 12;
    private const int Tag = 16;
    private const int BoxNonce = 24;
    private const int BoxKey = 32;

    /// <param name="payload">The bytes after the prefix.</param>
    /// <param name="place">The etcd key under which the value is stored; aesgcm authenticates it along with the value.</param>
    /// <returns>Null if the encryption key does not decrypt the value.</returns>
    public static byte[]? TryOpen(EncryptionKey key, ReadOnlySpan<byte> payload, ReadOnlySpan<byte> place)
    {
        var opened = key.Provider switch
        {
            EncryptionProvider.Aescbc => Cbc(key.Secret, payload),
            EncryptionProvider.Aesgcm => Gcm(key.Secret, payload, place),
            EncryptionProvider.Secretbox => Box(key.Secret, payload),
            _ => null,
        };

        // Check that the result looks like an object: aescbc is unauthenticated, so a wrong key may yield garbage with valid padding.
        return opened is not null && StoredObjectReader.IsPlain(opened) ? opened : null;
    }

    private static byte[]? Cbc(byte[] secret, ReadOnlySpan<byte> payload)
    {
        if (payload.Length < 2 * Block || payload.Length % Block != 0)
            return null;
        using var aes = Aes.Create();
        aes.Key = secret;
        try
        {
            return aes.DecryptCbc(payload[Block..], payload[..Block]);
        }
        catch (CryptographicException)
        {
            return null;
        }
    }

    private static byte[]? Gcm(byte[] secret, ReadOnlySpan<byte> payload, ReadOnlySpan<byte> place)
    {
        if (payload.Length < GcmNonce + Tag)
            return null;
        using var gcm = new AesGcm(secret, Tag);
        var opened = new byte[payload.Length - GcmNonce - Tag];
        try
        {
            gcm.Decrypt(payload[..GcmNonce], payload[GcmNonce..^Tag], payload[^Tag..], opened, place);
            return opened;
        }
        catch (CryptographicException)
        {
            return null;
        }
    }

    /// <summary>
    /// NaCl's secretbox: the first 32 bytes of the XSalsa20 stream are the Poly1305 key, and the tag precedes the ciphertext.
    /// </summary>
    private static byte[]? Box(byte[] secret, ReadOnlySpan<byte> payload)
    {
        if (payload.Length < BoxNonce + Tag)
            return null;
        var cipher = new XSalsa20Engine();
        cipher.Init(false, new ParametersWithIV(new KeyParameter(secret), payload[..BoxNonce].ToArray()));
        var macKey = new byte[BoxKey];
        cipher.ProcessBytes(new byte[BoxKey], 0, BoxKey, macKey, 0);
        var (content, expected) = (payload[(BoxNonce + Tag)..].ToArray(), new byte[Tag]);
        var mac = new Poly1305();
        mac.Init(new KeyParameter(macKey));
        mac.BlockUpdate(content, 0, content.Length);
        mac.DoFinal(expected, 0);
        if (!CryptographicOperations.FixedTimeEquals(payload.Slice(BoxNonce, Tag), expected))
            return null;
        var opened = new byte[content.Length];
        cipher.ProcessBytes(content, 0, content.Length, opened, 0);
        return opened;
    }
}
