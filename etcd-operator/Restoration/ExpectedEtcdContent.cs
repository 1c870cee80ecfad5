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
        var meta = BoltMeta.Read(snapshot);
        var visitor = new Visitor(LiveKeyIndex.Of(snapshot, meta, cancellationToken), visit);
        StrictBoltWalker.Run(snapshot, meta, visitor, cancellationToken);
        return visitor.Content;
    }

    private sealed class Visitor : IBoltVisitor
    {
        private readonly LiveKeyIndex _present;
        private readonly KeptKeyVisitor _visit;
        private Crc32C _hash;
        private long _keys;
        private long _leased;
        private bool _isKeys;

        public Visitor(LiveKeyIndex present, KeptKeyVisitor visit)
        {
            (_present, _visit) = (present, visit);
            _hash.Add("key"u8);
        }

        public ExpectedEtcdContent Content => new(_keys, _leased, _hash.Value);

        public void Bucket(ReadOnlySpan<byte> name) => _isKeys = name.SequenceEqual("key"u8);

        public void Entry(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
        {
            if (!_isKeys)
                return;
            var revision = RevisionKey.Parse(key);
            var pair = StoredKeyValue.Parse(value);
            if (!_present.IsLast(revision, pair.Key))
                return;
            if (pair.Lease != 0)
            {
                _leased++;
                return;
            }

            _keys++;
            _hash.Add(key);
            _hash.Add(value);
            _visit(pair.Key, revision.Main, pair.Value);
        }
    }
}

/// <summary>Receives a key that a restored etcd serves. The spans are valid only during the call.</summary>
/// <param name="revision">The revision of the key's last write.</param>
/// <param name="value">The value as stored.</param>
public delegate void KeptKeyVisitor(ReadOnlySpan<byte> key, long revision, ReadOnlySpan<byte> value);
