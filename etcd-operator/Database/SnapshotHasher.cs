using System.Security.Cryptography;

namespace Cpctl.Etcd.Database;

/// <summary>
/// Computes a snapshot's SHA-256 and verifies the trailer (the SHA-256 that etcd appends) in one pass. A database is a whole number of
/// pages, so the size shows whether there is a trailer. Source: etcdutl's restore, "snapshot missing hash but --skip-hash-check=false".
/// </summary>
/// <remarks>
/// Whoever reads the file through this class, roughly from its start to its end, has it hashed on the way. An encrypted file's chunks are
/// then decrypted once for both.
/// </remarks>
public sealed class SnapshotHasher(IByteSource file) : IByteSource, IDisposable
{
    private const int Alignment = 512;

    private readonly IncrementalHash _hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);

    /// <summary>Small enough to stay in the processor's cache between reading and hashing.</summary>
    private readonly byte[] _buffer = new byte[1 << 16];
    private long _hashed;

    public long Length => file.Length;

    /// <summary>Whether the file ends in a SHA-256. A snapshot sent by etcd does; a copied database file does not.</summary>
    public static bool HasTrailer(IByteSource file) => file.Length % Alignment == SHA256.HashSizeInBytes;

    /// <exception cref="IOException">It can't be read.</exception>
    public static SnapshotDigest Hash(IByteSource file, CancellationToken cancellationToken)
    {
        using var hasher = new SnapshotHasher(file);
        return hasher.Finish(cancellationToken);
    }

    public int Read(Span<byte> buffer, long offset)
    {
        // A single read far ahead must not take the hash there. At twice the reader's speed, it catches up with one that stays ahead.
        HashUntil(Math.Min(offset + buffer.Length, _hashed + (2L * buffer.Length)), CancellationToken.None);
        return file.Read(buffer, offset);
    }

    /// <summary>Hashes the rest.</summary>
    /// <exception cref="IOException">It can't be read.</exception>
    public SnapshotDigest Finish(CancellationToken cancellationToken)
    {
        HashUntil(Length, cancellationToken);
        var trailer = _buffer.AsSpan(0, HasTrailer(file) ? file.Read(_buffer.AsSpan(0, SHA256.HashSizeInBytes), _hashed) : 0);
        bool? matches = HasTrailer(file) ? trailer.SequenceEqual(_hash.GetCurrentHash()) : null;
        _hash.AppendData(trailer);
        return new SnapshotDigest(_hashed + trailer.Length, Convert.ToHexStringLower(_hash.GetHashAndReset()), matches);
    }

    public void Dispose() => _hash.Dispose();

    private void HashUntil(long end, CancellationToken cancellationToken)
    {
        end = Math.Min(end, Length - (HasTrailer(file) ? SHA256.HashSizeInBytes : 0));
        while (_hashed < end && file.Read(_buffer.AsSpan(0, (int)Math.Min(_buffer.Length, end - _hashed)), _hashed) is > 0 and var read)
        {
            cancellationToken.ThrowIfCancellationRequested();
            _hash.AppendData(_buffer, 0, read);
            _hashed += read;
        }
    }
}
