using System.Buffers.Binary;
using System.Security.Cryptography;
using Cpctl.Etcd.Database;

namespace Cpctl.Etcd.Restoration;

/// <summary>
/// Finds the latest write of each live key, as the first of two passes over a database. Identifies a key by half of its SHA-256 and uses
/// about 45 bytes per key, far less than etcd needs.
/// </summary>
internal sealed class LiveKeyIndex : IBoltVisitor
{
    private readonly ChunkedHashMap<(ulong, ulong), (long Main, long Sub)> _last = new();
    private bool _isKeys;
    private bool _isMeta;

    /// <summary>The revision of the last write or the last compaction, whichever is later.</summary>
    public long Revision { get; private set; }

    public int Count => _last.Count;

    /// <summary>
    /// Scans the database for the latest write of each live key, unless an <see cref="IndexedSnapshot"/> has cached the result.
    /// </summary>
    /// <exception cref="InvalidDataException">The database is damaged.</exception>
    /// <exception cref="IOException">It can't be read.</exception>
    public static LiveKeyIndex Of(IByteSource source, BoltMeta meta, CancellationToken cancellationToken)
    {
        var indexed = source as IndexedSnapshot;
        if (indexed?.Present is { } known)
            return known;

        var present = new LiveKeyIndex();
        StrictBoltWalker.Run(source, meta, present, cancellationToken);
        indexed?.Present = present;
        return present;
    }

    /// <summary>Whether this write is the latest one of a live key.</summary>
    public bool IsLast(RevisionKey revision, ReadOnlySpan<byte> key) =>
        !revision.IsDeletion && _last.TryGetValue(Digest(key), out var last) && last == (revision.Main, revision.Sub);

    void IBoltVisitor.Bucket(ReadOnlySpan<byte> name) => (_isKeys, _isMeta) = (name.SequenceEqual("key"u8), name.SequenceEqual("meta"u8));

    void IBoltVisitor.Entry(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        if (
            _isMeta
            && (key.SequenceEqual(EtcdMetaBucketKeys.FinishedCompaction) || key.SequenceEqual(EtcdMetaBucketKeys.ScheduledCompaction))
        )
        {
            Revision = Math.Max(Revision, RevisionKey.Parse(value).Main);
        }

        if (!_isKeys)
            return;

        var revision = RevisionKey.Parse(key);
        Revision = Math.Max(Revision, revision.Main);
        var digest = Digest(StoredKeyValue.Parse(value).Key);
        if (revision.IsDeletion)
            _last.Remove(digest);
        else
            _last.GetOrAdd(digest, out _) = (revision.Main, revision.Sub);
    }

    // Hashes a key into two ulongs. A UInt128's alignment would make each index entry a fifth larger.
    public static (ulong, ulong) Digest(ReadOnlySpan<byte> key)
    {
        Span<byte> hash = stackalloc byte[SHA256.HashSizeInBytes];
        SHA256.HashData(key, hash);
        return (BinaryPrimitives.ReadUInt64LittleEndian(hash), BinaryPrimitives.ReadUInt64LittleEndian(hash[8..]));
    }
}
