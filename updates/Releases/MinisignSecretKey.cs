using System.Buffers.Binary;
using System.Numerics;
using System.Text;
using Org.BouncyCastle.Crypto.Generators;
using Org.BouncyCastle.Math.EC.Rfc8032;

namespace Cpctl.Updates.Releases;

/// <summary>
/// A secret key file of minisign. Its second line is base64 of "Ed", "Sc" if it has a password, "B2", a salt, two limits for scrypt, and
/// then id, seed, public key and checksum. These four are encrypted by XOR with the output of scrypt.
/// </summary>
internal sealed class MinisignSecretKey
{
    private const int SaltAt = 6;
    private const int OperationsAt = 38;
    private const int MemoryAt = 46;
    private const int HiddenAt = 54;
    private const int Length = 158;

    /// <summary>scrypt's block size, which libsodium fixes at this value.</summary>
    private const int BlockSize = 8;

    /// <summary>minisign's default scrypt limits for work and memory, which are also the highest that it accepts.</summary>
    private const ulong MostOperations = 1 << 25;
    private const ulong MostMemory = 1 << 30;

    private readonly byte[] _seed;

    private MinisignSecretKey(byte[] seed, MinisignPublicKey key) => (_seed, Public) = (seed, key);

    public MinisignPublicKey Public { get; }

    /// <param name="text">The content of the key file.</param>
    /// <param name="password">Called only if the key is encrypted.</param>
    /// <exception cref="InvalidDataException">The text is not a minisign secret key, or the password is wrong.</exception>
    public static MinisignSecretKey Open(string text, Func<string> password)
    {
        var bytes = new byte[Length];
        if (
            text.Split('\n') is not [_, var line, ..]
            || !Convert.TryFromBase64String(line, bytes, out var length)
            || length != Length
            || Encoding.ASCII.GetString(bytes, 0, SaltAt) is not ("EdScB2" or "Ed\0\0B2")
        )
        {
            throw new InvalidDataException("it is not a secret key of minisign");
        }

        var hasPassword = bytes[2] != 0;
        var secret = bytes[HiddenAt..];
        if (hasPassword)
            secret = [.. secret.Zip(Mask(bytes, password), (one, other) => (byte)(one ^ other))];

        // Verify the seed against the file's public key instead of the checksum, because keys without a password have no checksum.
        var (seed, stated) = (secret[8..40], secret[40..72]);
        var derived = new byte[Ed25519.PublicKeySize];
        Ed25519.GeneratePublicKey(seed, 0, derived, 0);
        return derived.AsSpan().SequenceEqual(stated)
            ? new(seed, new MinisignPublicKey(BinaryPrimitives.ReadUInt64LittleEndian(secret), stated))
            : throw new InvalidDataException(hasPassword ? "the password is wrong" : "it is damaged");
    }

    public byte[] Sign(byte[] content)
    {
        var signature = new byte[Ed25519.SignatureSize];
        Ed25519.Sign(_seed, 0, content, 0, content.Length, signature, 0);
        return signature;
    }

    /// <summary>
    /// Derives the XOR mask with scrypt, computing its parameters from the file's work and memory limits as libsodium does.
    /// </summary>
    private static byte[] Mask(byte[] file, Func<string> password)
    {
        var operations = Math.Max(BinaryPrimitives.ReadUInt64LittleEndian(file.AsSpan(OperationsAt)), 1 << 15);
        var memory = BinaryPrimitives.ReadUInt64LittleEndian(file.AsSpan(MemoryAt));
        if (operations > MostOperations || memory > MostMemory)
            throw new InvalidDataException("it asks for more work or memory than a key of minisign does");
        var isBoundByWork = operations < memory / 32;
        var cost = 1 << Math.Max(1, BitOperations.Log2(isBoundByWork ? operations / (BlockSize * 4) : memory / (BlockSize * 128)));
        var lanes = isBoundByWork ? 1 : (int)operations / 4 / cost / BlockSize;
        return SCrypt.Generate(Encoding.UTF8.GetBytes(password()), file[SaltAt..OperationsAt], cost, BlockSize, lanes, Length - HiddenAt);
    }
}
