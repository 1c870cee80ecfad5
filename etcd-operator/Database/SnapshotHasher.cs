using System.Buffers;
using System.Security.Cryptography;

namespace Cpctl.Etcd.Database;

/// <summary>
/// Computes a snapshot's SHA-256 and verifies the trailer (the SHA-256 that etcd appends) in one pass. A database is a whole number of
/// pages, so the size shows whether there is a trailer. Source: etcdutl's restore, "snapshot missing hash but --skip-hash-check=false".
/// </summary>
public sealed class SnapshotHasher : IDisposable
{
    private const int Alignment = 512;

    /// <summary>The size of the read buffer, small enough to stay in the processor's cache between reading and hashing.</summary>
    private const int Chunk = 1 << 18;

    private readonly IncrementalHash _hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);

    /// <summary>The bytes after the last whole <see cref="Alignment"/>, which may be the trailer.</summary>
    private readonly byte[] _rest = new byte[Alignment];
    private long _length;

    /// <summary>Whether the file ends in a SHA-256. A snapshot sent by etcd does; a copied database file does not.</summary>
    public static bool HasTrailer(IByteSource file) => file.Length % Alignment == SHA256.HashSizeInBytes;

    /// <exception cref="IOException">It can't be read.</exception>
    public static SnapshotDigest Hash(IByteSource file, CancellationToken cancellationToken)
    {
        using var hasher = new SnapshotHasher();
        var buffer = ArrayPool<byte>.Shared.Rent(Chunk);
        try
        {
            while (file.Read(buffer.AsSpan(0, (int)Math.Min(Chunk, file.Length - hasher._length)), hasher._length) is > 0 and var read)
            {
                cancellationToken.ThrowIfCancellationRequested();
                hasher.Add(buffer.AsSpan(0, read));
            }

            return hasher.Finish();
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(buffer);
        }
    }

    public void Add(ReadOnlySpan<byte> bytes)
    {
        var held = (int)(_length % Alignment);
        _length += bytes.Length;
        if (held + bytes.Length >= Alignment)
        {
            var whole = bytes.Length - (int)(_length % Alignment);
            _hash.AppendData(_rest, 0, held);
            _hash.AppendData(bytes[..whole]);
            bytes = bytes[whole..];
            held = 0;
        }

        bytes.CopyTo(_rest.AsSpan(held));
    }

    public SnapshotDigest Finish()
    {
        var rest = _rest.AsSpan(0, (int)(_length % Alignment));
        bool? matches = rest.Length == SHA256.HashSizeInBytes ? rest.SequenceEqual(_hash.GetCurrentHash()) : null;
        _hash.AppendData(rest);
        return new SnapshotDigest(_length, Convert.ToHexStringLower(_hash.GetHashAndReset()), matches);
    }

    public void Dispose() => _hash.Dispose();
}
