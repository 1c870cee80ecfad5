using System.Text;
using Cpctl.Etcd.Database;

namespace Cpctl.Etcd.Restoration;

/// <summary>Walks a database and throws if any part is damaged, for callers that must not work from partial data.</summary>
internal static class StrictBoltWalker
{
    /// <exception cref="InvalidDataException">The database is damaged.</exception>
    public static void Run(IByteSource source, BoltMeta meta, IBoltVisitor visitor, CancellationToken cancellationToken)
    {
        var damage = new DatabaseDamageCollector(meta.PageSize);
        var buckets = new BucketRecorder(visitor, () => (source as IndexedSnapshot)?.Later?.Replay(visitor, cancellationToken));
        new BoltWalker(source, meta, buckets, damage).Run(cancellationToken);
        buckets.EndBucket();
        foreach (var missing in RequiredBuckets.Missing(buckets.Names))
            damage.Add(missing);
        if (damage.Count > 0)
            throw new InvalidDataException($"the database is damaged: {damage.First[0].What}");
    }

    private sealed class BucketRecorder(IBoltVisitor visitor, Action afterKeys) : IBoltVisitor
    {
        public List<string> Names { get; } = [];

        public void Bucket(ReadOnlySpan<byte> name)
        {
            EndBucket();
            Names.Add(Encoding.UTF8.GetString(name));
            visitor.Bucket(name);
        }

        public void EndBucket()
        {
            if (Names is [.., DatabaseInspector.KeyBucket])
                afterKeys();
        }

        public void Entry(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value) => visitor.Entry(key, value);
    }
}
