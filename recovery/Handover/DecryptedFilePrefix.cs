using Cpctl.Recovery.Age;
using Cpctl.Recovery.Bundles;
using ZstdSharp;

namespace Cpctl.Recovery.Handover;

/// <summary>
/// The decrypted first bytes of a bundle or segment. They prove which file an age file key opens, so that a renamed file can't pass for
/// another: only a holder of the key can change the content that follows the header.
/// </summary>
/// <param name="Key">The file key, and the <see cref="AgeStanza.Id"/> of its stanza; null if the file is not encrypted.</param>
internal sealed record DecryptedFilePrefix((string Stanza, byte[] Bytes)? Key, byte[] Plain)
{
    /// <exception cref="AgeException">The file is encrypted for other keys, or its start is damaged.</exception>
    public static DecryptedFilePrefix Open(byte[] start, IReadOnlyList<AgeIdentity> identities)
    {
        if (!start.AsSpan().StartsWith("age-encryption.org/"u8))
            return new(null, start);

        using var stream = new MemoryStream(start);
        var id = "";
        var key = AgeHeader.Read(stream, Unwrap);
        var payload = start.AsSpan((int)stream.Position);
        if (payload.Length < AgeChunkCipher.SaltSize + AgeChunkCipher.TagSize)
            throw new AgeException(AgeFailure.Damaged, "the file ends after its header");

        using var chunks = new AgeChunkCipher(key, payload[..AgeChunkCipher.SaltSize]);
        var rest = payload[AgeChunkCipher.SaltSize..];
        var chunk = rest[..Math.Min(rest.Length, AgeChunkCipher.SealedSize)];
        var plain = new byte[chunk.Length - AgeChunkCipher.TagSize];
        return chunks.TryOpen(0, isLast: chunk.Length == rest.Length, chunk, plain)
            ? new DecryptedFilePrefix((id, key), plain)
            : throw new AgeException(AgeFailure.Damaged, "the file was changed or truncated in its first chunk");

        byte[]? Unwrap(IReadOnlyList<AgeStanza> stanzas)
        {
            foreach (var stanza in stanzas)
            {
                id = stanza.Id;
                if (AgeHeader.Unwrap([stanza], identities) is { } found)
                    return found;
            }

            return null;
        }
    }

    /// <summary>Decompresses the file's start. The result is empty if the decrypted bytes hold no complete compressed block.</summary>
    /// <exception cref="InvalidDataException">The compressed data is damaged.</exception>
    public byte[] Uncompressed()
    {
        if (
            UnsupportedFileFormat.Of(Plain.AsSpan(0, Math.Min(Plain.Length, UnsupportedFileFormat.HeadBytes))) != UnsupportedFileFormat.Zstd
        )
        {
            return Plain;
        }

        try
        {
            using var content = new DecompressionStream(new MemoryStream(Plain), checkEndOfStream: false);
            var start = new byte[SeekableZstd.FrameBytes];
            return start[..content.ReadAtLeast(start, start.Length, throwOnEndOfStream: false)];
        }
        catch (ZstdException e)
        {
            throw new InvalidDataException(e.Message, e);
        }
    }
}
