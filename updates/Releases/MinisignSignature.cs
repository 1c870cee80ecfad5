using System.Buffers.Binary;
using System.Text;
using Org.BouncyCastle.Crypto.Digests;
using Org.BouncyCastle.Math.EC.Rfc8032;

namespace Cpctl.Updates.Releases;

/// <summary>
/// A signature file of minisign. Its second line signs the file itself (Ed) or the file's BLAKE2b-512 hash (ED), and its fourth line signs
/// that signature together with the trusted comment.
/// </summary>
/// <param name="KeyId">As <see cref="MinisignPublicKey.Id"/>.</param>
/// <param name="IsOfHash">The file's hash was signed.</param>
/// <param name="Signature">64 bytes.</param>
/// <param name="TrustedComment">What the signer said about the file.</param>
/// <param name="GlobalSignature">64 bytes, over signature and comment.</param>
internal sealed record MinisignSignature(ulong KeyId, bool IsOfHash, byte[] Signature, string TrustedComment, byte[] GlobalSignature)
{
    private const string CommentPrefix = "trusted comment: ";
    private const int KeyIdAt = 2;
    private const int SignatureAt = 10;
    private const int HashLength = 64;

    public string Text =>
        $"""
            untrusted comment: signature from minisign key {MinisignPublicKey.NameOf(KeyId)}
            {Convert.ToBase64String([.. IsOfHash ? "ED"u8 : "Ed"u8, .. MinisignPublicKey.BytesOf(KeyId), .. Signature])}
            {CommentPrefix}{TrustedComment}
            {Convert.ToBase64String(GlobalSignature)}

            """;

    /// <summary>Signs the hash of a file, as minisign does by default.</summary>
    public static MinisignSignature Of(byte[] content, string trustedComment, MinisignSecretKey key)
    {
        var signature = key.Sign(Hash(content));
        return new(
            key.Public.Id,
            IsOfHash: true,
            signature,
            trustedComment,
            key.Sign([.. signature, .. Encoding.UTF8.GetBytes(trustedComment)])
        );
    }

    /// <exception cref="InvalidDataException">The text is not a minisign signature.</exception>
    public static MinisignSignature Parse(string text)
    {
        var lines = text.TrimEnd('\n', '\r').Split('\n').Select(line => line.TrimEnd('\r')).ToArray();
        if (
            lines is not [['u', 'n', 't', 'r', 'u', 's', 't', 'e', 'd', ..], var signed, var comment, var global]
            || !comment.StartsWith(CommentPrefix, StringComparison.Ordinal)
            || Decode(signed, SignatureAt + Ed25519.SignatureSize) is not { } signature
            || Decode(global, Ed25519.SignatureSize) is not { } globalSignature
            || signature is not [(byte)'E', (byte)'d' or (byte)'D', ..]
        )
        {
            throw new InvalidDataException("the signature is not one of minisign");
        }

        return new(
            BinaryPrimitives.ReadUInt64LittleEndian(signature.AsSpan(KeyIdAt)),
            signature[1] == 'D',
            signature[SignatureAt..],
            comment[CommentPrefix.Length..],
            globalSignature
        );
    }

    /// <summary>Finds the signing key and verifies both signatures.</summary>
    /// <exception cref="InvalidDataException">None of the keys signed this content with this comment.</exception>
    public MinisignPublicKey Verify(byte[] content, IReadOnlyList<MinisignPublicKey> keys)
    {
        var key = keys.FirstOrDefault(key => key.Id == KeyId)
            ?? throw new InvalidDataException(
                $"it is signed with key {MinisignPublicKey.NameOf(KeyId)}, "
                    + $"and the public keys are {string.Join(", ", keys.Select(key => key.Name))}"
            );
        if (!IsSigned(key, Signature, IsOfHash ? Hash(content) : content))
            throw new InvalidDataException($"its signature with key {key.Name} does not match: it was changed, or is not complete");
        if (!IsSigned(key, GlobalSignature, [.. Signature, .. Encoding.UTF8.GetBytes(TrustedComment)]))
            throw new InvalidDataException($"the trusted comment of its signature with key {key.Name} was changed");
        return key;
    }

    private static bool IsSigned(MinisignPublicKey key, byte[] signature, byte[] content) =>
        Ed25519.Verify(signature, 0, key.Key, 0, content, 0, content.Length);

    private static byte[] Hash(byte[] content)
    {
        var digest = new Blake2bDigest(HashLength * 8);
        digest.BlockUpdate(content, 0, content.Length);
        var hash = new byte[HashLength];
        digest.DoFinal(hash, 0);
        return hash;
    }

    private static byte[]? Decode(string base64, int length)
    {
        var bytes = new byte[length];
        return Convert.TryFromBase64String(base64, bytes, out var written) && written == length ? bytes : null;
    }
}
