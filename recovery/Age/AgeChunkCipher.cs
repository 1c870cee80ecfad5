using System.Buffers.Binary;
using System.Security.Cryptography;

namespace Cpctl.Recovery.Age;

/// <summary>The STREAM construction of age: 64 KiB chunks, each sealed with its index and a last-chunk flag.</summary>
internal sealed class AgeChunkCipher : IDisposable
{
    public const int PlainSize = 64 * 1024;
    public const int TagSize = 16;
    public const int SealedSize = PlainSize + TagSize;

    /// <summary>Size of the random salt between the header and the chunks.</summary>
    public const int SaltSize = 16;

    private const int NonceSize = 12;
    private const int KeySize = 32;
    private readonly ChaCha20Poly1305 _cipher;

    public AgeChunkCipher(ReadOnlySpan<byte> fileKey, ReadOnlySpan<byte> salt) =>
        _cipher = new ChaCha20Poly1305(
            HKDF.DeriveKey(HashAlgorithmName.SHA256, fileKey.ToArray(), KeySize, salt.ToArray(), "payload"u8.ToArray())
        );

    /// <param name="output">Receives the sealed chunk, which is 16 bytes longer than the plaintext.</param>
    public void Seal(long index, bool isLast, ReadOnlySpan<byte> plain, Span<byte> output)
    {
        Span<byte> nonce = stackalloc byte[NonceSize];
        _cipher.Encrypt(Nonce(nonce, index, isLast), plain, output[..plain.Length], output.Slice(plain.Length, TagSize));
    }

    /// <returns>False if authentication fails: the chunk was modified or belongs at another position.</returns>
    public bool TryOpen(long index, bool isLast, ReadOnlySpan<byte> chunk, Span<byte> plain)
    {
        Span<byte> nonce = stackalloc byte[NonceSize];
        try
        {
            var size = chunk.Length - TagSize;
            _cipher.Decrypt(Nonce(nonce, index, isLast), chunk[..size], chunk[size..], plain[..size]);
            return true;
        }
        catch (AuthenticationTagMismatchException)
        {
            return false;
        }
    }

    public void Dispose() => _cipher.Dispose();

    private static Span<byte> Nonce(Span<byte> nonce, long index, bool isLast)
    {
        nonce.Clear();
        BinaryPrimitives.WriteInt64BigEndian(nonce[3..], index);
        nonce[^1] = isLast ? (byte)1 : (byte)0;
        return nonce;
    }
}
