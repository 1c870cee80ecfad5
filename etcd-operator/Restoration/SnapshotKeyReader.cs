using Cpctl.Etcd.Database;

namespace Cpctl.Etcd.Restoration;

/// <summary>Reads the live keys of a snapshot without running etcd.</summary>
public static class SnapshotKeyReader
{
    /// <param name="visit">Called for each live key, in the order of their last writes.</param>
    /// <exception cref="InvalidDataException">The snapshot is damaged or is not an etcd database.</exception>
    /// <exception cref="IOException">It can't be read.</exception>
    public static void Visit(IByteSource source, KeyVisitor visit, CancellationToken cancellationToken) =>
        VisitEntries(source, (_, _, _, pair) => visit(pair.Key, pair.Value), cancellationToken);

    /// <inheritdoc cref="Visit"/>
    internal static void VisitEntries(IByteSource source, LiveEntryVisitor visit, CancellationToken cancellationToken)
    {
        var meta = BoltMeta.Read(source);
        var present = LiveKeyIndex.Of(source, meta, cancellationToken);
        StrictBoltWalker.Run(source, meta, new Visitor(present, visit), cancellationToken);
    }

    private sealed class Visitor(LiveKeyIndex present, LiveEntryVisitor visit) : IBoltVisitor
    {
        private bool _isKeys;

        public void Bucket(ReadOnlySpan<byte> name) => _isKeys = name.SequenceEqual("key"u8);

        public void Entry(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
        {
            if (!_isKeys)
                return;

            var revision = RevisionKey.Parse(key);
            var pair = StoredKeyValue.Parse(value);
            if (present.IsLast(revision, pair.Key))
                visit(key, value, revision, pair);
        }
    }
}

/// <summary>Receives a live key. The spans are valid only during the call.</summary>
public delegate void KeyVisitor(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value);

/// <summary>Receives a live key's bbolt entry, both as stored and parsed. The spans are valid only during the call.</summary>
internal delegate void LiveEntryVisitor(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, RevisionKey revision, StoredKeyValue pair);
