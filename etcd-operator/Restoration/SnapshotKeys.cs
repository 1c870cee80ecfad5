using Cpctl.Etcd.Database;

namespace Cpctl.Etcd.Restoration;

/// <summary>Reads the present keys of a snapshot, without any etcd.</summary>
public static class SnapshotKeys
{
    /// <param name="visit">Told of each, in the order of the last writes.</param>
    /// <exception cref="InvalidDataException">It is damaged, or no snapshot.</exception>
    /// <exception cref="IOException">It can't be read.</exception>
    public static void Visit(IByteSource source, KeyVisitor visit, CancellationToken cancellationToken)
    {
        var meta = BoltMeta.Read(source);
        var present = PresentKeys.Of(source, meta, cancellationToken);
        StrictBoltWalk.Run(source, meta, new Visitor(present, visit), cancellationToken);
    }

    private sealed class Visitor(PresentKeys present, KeyVisitor visit) : IBoltVisitor
    {
        private bool _isKeys;

        public void Bucket(ReadOnlySpan<byte> name) => _isKeys = name.SequenceEqual("key"u8);

        public void Entry(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
        {
            if (!_isKeys)
                return;

            var pair = StoredPair.Parse(value);
            if (present.IsLast(StoredKey.Parse(key), pair.Key))
                visit(pair.Key, pair.Value);
        }
    }
}

/// <summary>Is told of a present key. The bytes are good only during the call.</summary>
public delegate void KeyVisitor(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value);
