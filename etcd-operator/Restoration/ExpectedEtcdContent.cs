using Cpctl.Etcd.Database;

namespace Cpctl.Etcd.Restoration;

/// <summary>
/// The key counts and the hash that etcd must report after a snapshot is restored unchanged. Computed from the snapshot alone, for
/// comparison with the restored etcd. Source of the hash: etcd's mvcc/hash.go (HashByRev).
/// </summary>
/// <param name="Keys">The number of live (not deleted) keys without a lease.</param>
/// <param name="LeasedKeys">The number of live keys with a lease, which a restore drops.</param>
/// <param name="Hash">The expected result of HashKV.</param>
public sealed record ExpectedEtcdContent(long Keys, long LeasedKeys, uint Hash)
{
    /// <param name="snapshot">The snapshot, which is not modified.</param>
    /// <param name="visit">Called for each served key, in the order of their last writes.</param>
    /// <exception cref="InvalidDataException">The snapshot is damaged or is not an etcd database.</exception>
    /// <exception cref="IOException">It can't be read.</exception>
    public static ExpectedEtcdContent Read(IByteSource snapshot, KeptKeyVisitor visit, CancellationToken cancellationToken)
    {
        var (keys, leased) = (0L, 0L);
        var hash = Crc32C.From(0);
        hash.Add("key"u8);
        SnapshotKeyReader.VisitEntries(snapshot, Add, cancellationToken);
        return new(keys, leased, hash.Value);

        void Add(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, RevisionKey revision, StoredKeyValue pair)
        {
            if (pair.Lease != 0)
            {
                leased++;
                return;
            }

            keys++;
            hash.Add(key);
            hash.Add(value);
            visit(pair.Key, revision.Main, pair.Value);
        }
    }
}

/// <summary>Receives a key that a restored etcd serves. The spans are valid only during the call.</summary>
/// <param name="revision">The revision of the key's last write.</param>
/// <param name="value">The value as stored.</param>
public delegate void KeptKeyVisitor(ReadOnlySpan<byte> key, long revision, ReadOnlySpan<byte> value);
