using System.Buffers;
using System.Security.Cryptography;

namespace Cpctl.Etcd.Database;

/// <summary>
/// Computes a snapshot's SHA-256 and verifies the trailer (the SHA-256 that etcd appends) in one pass. A database is a whole number of
/// pages, so the file's size shows whether there is a trailer. etcdutl's snapshot restore detects it in the same way.
/// </summary>
public static class SnapshotHasher
{
    private const int Alignment = 512;

    /// <summary>The size of the read buffer, small enough to stay in the processor's cache between reading and hashing.</summary>
    private const int Chunk = 1 << 18;

    /// <summary>Whether the file ends in a SHA-256. A snapshot sent by etcd does; a copied database file does not.</summary>
    public static bool HasTrailer(IByteSource file) => file.Length % Alignment == SHA256.HashSizeInBytes;

    /// <exception cref="IOException">The snapshot file can't be read.</exception>
    public static SnapshotDigest Hash(IByteSource file, CancellationToken cancellationToken)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        var buffer = ArrayPool<byte>.Shared.Rent(Chunk);
        try
        {
            var (at, end) = (0L, file.Length - (HasTrailer(file) ? SHA256.HashSizeInBytes : 0));
            for (int read; at < end && (read = file.Read(buffer.AsSpan(0, (int)Math.Min(Chunk, end - at)), at)) > 0; at += read)
            {
                cancellationToken.ThrowIfCancellationRequested();
                hash.AppendData(buffer, 0, read);
            }

            var trailer = buffer.AsSpan(0, HasTrailer(file) ? file.Read(buffer.AsSpan(0, SHA256.HashSizeInBytes), at) : 0);
            bool? matches = HasTrailer(file) ? trailer.SequenceEqual(hash.GetCurrentHash()) : null;
            hash.AppendData(trailer);
            return new SnapshotDigest(at + trailer.Length, Convert.ToHexStringLower(hash.GetHashAndReset()), matches);
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(buffer);
        }
    }
}
