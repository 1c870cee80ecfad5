using System.Security.Cryptography;

namespace Cpctl.Recovery.Age;

/// <summary>Encrypts the data written to it with age. Unless Complete is called, the file counts as truncated and won't open.</summary>
internal sealed class AgeWriter : ChunkWriter
{
    private readonly Stream _output;
    private readonly AgeChunkCipher _chunks;
    private readonly byte[] _sealed = new byte[AgeChunkCipher.SealedSize];
    private (long At, int Bytes)? _gap;

    /// <param name="output">The caller keeps ownership.</param>
    /// <param name="fileKey"><see cref="AgeHeader.FileKeySize"/> random bytes, never reused for another file.</param>
    public AgeWriter(Stream output, ReadOnlySpan<byte> fileKey, IEnumerable<AgeRecipient> recipients)
        : base(AgeChunkCipher.PlainSize)
    {
        _output = output;
        var salt = RandomNumberGenerator.GetBytes(AgeChunkCipher.SaltSize);
        output.Write(AgeHeader.Write(fileKey, recipients));
        output.Write(salt);
        _chunks = new AgeChunkCipher(fileKey, salt);
    }

    /// <summary>Skips whole chunks at the start of a seekable output, so that <see cref="FillGap"/> can write them later.</summary>
    public void LeaveGap(int bytes)
    {
        if (Position != 0 || bytes % AgeChunkCipher.PlainSize != 0)
            throw new InvalidOperationException("A gap is whole chunks at the beginning.");

        (_gap, Index) = ((_output.Position, bytes), bytes / AgeChunkCipher.PlainSize);
        _output.Position += Index * AgeChunkCipher.SealedSize;
    }

    /// <summary>
    /// Writes the chunks that <see cref="LeaveGap"/> skipped. Call it only once: encrypting a chunk again would reuse its nonce.
    /// </summary>
    public void FillGap(ReadOnlySpan<byte> content)
    {
        if (_gap is not { } gap || gap.Bytes != content.Length)
            throw new InvalidOperationException("No gap of that size is open.");

        (_gap, _output.Position) = (null, gap.At);
        for (var at = 0; at < content.Length; at += AgeChunkCipher.PlainSize)
            WriteChunk(at / AgeChunkCipher.PlainSize, isLast: false, content.Slice(at, AgeChunkCipher.PlainSize));
    }

    protected override void WriteChunk(long index, bool isLast, ReadOnlySpan<byte> chunk)
    {
        _chunks.Seal(index, isLast, chunk, _sealed);
        _output.Write(_sealed.AsSpan(0, chunk.Length + AgeChunkCipher.TagSize));
    }

    protected override void Dispose(bool disposing)
    {
        _chunks.Dispose();
        base.Dispose(disposing);
    }
}
