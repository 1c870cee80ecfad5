using Cpctl.Etcd.Database;

namespace Cpctl.Recovery.Age;

/// <summary>
/// Random access to the plaintext of an age file. Chunks are decrypted on demand, so a database inside can be inspected without a plaintext
/// copy on disk. Not thread-safe; <see cref="CreateReader"/> creates a reader for another thread.
/// </summary>
internal sealed class AgePayload : ChunkReader, IDisposable
{
    private readonly IByteSource _file;
    private readonly Func<AgeChunkCipher> _openChunks;
    private readonly AgeChunkCipher _chunks;
    private readonly long _start;
    private readonly long _last;
    private readonly byte[] _sealed = new byte[AgeChunkCipher.SealedSize];

    private AgePayload(IByteSource file, long start, Func<AgeChunkCipher> openChunks)
        : base(AgeChunkCipher.PlainSize)
    {
        _file = file;
        _start = start;
        _openChunks = openChunks;
        _chunks = openChunks();
        var size = file.Length - start;
        _last = (size - 1) / AgeChunkCipher.SealedSize;
        Length = size - ((_last + 1) * AgeChunkCipher.TagSize);
    }

    /// <exception cref="AgeException">The file can't be decrypted. Truncation is detected here, before any read.</exception>
    public static AgePayload Open(IByteSource file, IReadOnlyCollection<IAgeIdentity> identities) =>
        Open(file, stanzas => AgeHeader.Unwrap(stanzas, identities));

    /// <param name="unwrap">Returns the file key. The writer of a file can pass the key that it generated.</param>
    /// <exception cref="AgeException">The file can't be decrypted. Truncation is detected here, before any read.</exception>
    public static AgePayload Open(IByteSource file, Func<IReadOnlyList<AgeStanza>, byte[]?> unwrap)
    {
        using var stream = new ByteSourceStream(file);
        using var buffered = new BufferedStream(stream);
        var fileKey = AgeHeader.Read(buffered, unwrap);
        var salt = new byte[AgeChunkCipher.SaltSize];
        if (
            buffered.ReadAtLeast(salt, salt.Length, throwOnEndOfStream: false) != salt.Length
            || file.Length - buffered.Position < AgeChunkCipher.TagSize
        )
        {
            throw new AgeException(AgeFailure.Damaged, "the file ends after its header");
        }

        var payload = new AgePayload(file, buffered.Position, () => new AgeChunkCipher(fileKey, salt));
        try
        {
            payload.CheckEnd();
            return payload;
        }
        catch
        {
            payload.Dispose();
            throw;
        }
    }

    /// <summary>Creates a reader for another thread, with its own cipher and cache. The shared file must allow concurrent reads.</summary>
    public AgePayload CreateReader() => new(_file, _start, _openChunks);

    public void Dispose() => _chunks.Dispose();

    private void CheckEnd()
    {
        var size = _file.Length - _start - (_last * AgeChunkCipher.SealedSize);

        // The last chunk may be empty only if the whole payload is empty.
        if (size < AgeChunkCipher.TagSize || (size == AgeChunkCipher.TagSize && _last > 0))
            throw new AgeException(AgeFailure.Damaged, "the file is truncated");

        Chunk(_last);
    }

    protected override void ReadChunk(long index, Span<byte> content)
    {
        var at = _start + (index * AgeChunkCipher.SealedSize);
        var chunk = _sealed.AsSpan(0, (int)Math.Min(AgeChunkCipher.SealedSize, _file.Length - at));
        if (_file.Read(chunk, at) != chunk.Length || !_chunks.TryOpen(index, index == _last, chunk, content))
        {
            throw new AgeException(
                AgeFailure.Damaged,
                index == _last
                    ? "the file was changed or truncated at its end"
                    : $"the file was changed between bytes {at} and {at + chunk.Length}"
            );
        }
    }
}
