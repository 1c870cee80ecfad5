using System.Runtime.InteropServices;
using System.Text;
using Cpctl.Etcd.Database;

namespace Cpctl.Etcd.Usage;

/// <summary>Sums up an etcd database's usage in one pass over all revisions. Needs about 45 bytes per key, and keeps no values.</summary>
public sealed class EtcdUsageCalculator : IBoltVisitor
{
    private const int Listed = 10;

    /// <summary>The shortest history from which a growth rate is computed, because write times have a resolution of one second.</summary>
    private const int ShortestSeconds = 5;

    private readonly ChunkedHashMap<ulong, LiveKeyUsage> _present = new();
    private readonly GroupedUsageCounters _groups = new();
    private readonly long _compacted;
    private bool _isInKeys;
    private long _revision;
    private long _clock;
    private long _since;
    private long _written;
    private long _added;

    private EtcdUsageCalculator(long compacted) => _compacted = compacted;

    /// <exception cref="InvalidDataException">The file is no etcd database, or is damaged.</exception>
    /// <exception cref="IOException">It can't be read.</exception>
    public static EtcdUsage Read(IByteSource snapshot, CancellationToken cancellationToken)
    {
        var (meta, file) = (BoltMeta.Read(snapshot), new BoltValueReader(snapshot));
        var tally = new EtcdUsageCalculator(file.TryRead("meta", "finishedCompactRev"u8) is { } mark ? RevisionKey.Parse(mark).Main : 0);
        var damage = new DatabaseDamageCollector(meta.PageSize);
        var walk = new BoltWalker(snapshot, meta, tally, damage);
        walk.Run(cancellationToken);
        return damage.Count > 0
            ? throw new InvalidDataException($"the database is damaged: {damage.First[0].What}")
            : tally.Report(file, (long)meta.Pages * meta.PageSize, (long)walk.PagesInUse * meta.PageSize);
    }

    void IBoltVisitor.Bucket(ReadOnlySpan<byte> name) => _isInKeys = name.SequenceEqual("key"u8);

    void IBoltVisitor.Entry(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        if (_isInKeys)
            Add(RevisionKey.Parse(key), StoredKeyValue.Parse(value));
    }

    private void Add(RevisionKey revision, StoredKeyValue pair)
    {
        _revision = revision.Main;
        var hash = Fnv1a.Hash(pair.Key);
        ref var present = ref _present.GetOrAdd(hash, out var exists);
        if (exists)
            _groups.All[present.Group].OldBytes += present.Bytes;

        var bytes = revision.IsDeletion ? 0 : pair.Key.Length + pair.ValueSize;
        if (_since > 0)
        {
            _written += bytes;
            _added += bytes - present.Bytes;
        }

        if (revision.IsDeletion)
        {
            _present.Remove(hash);
            return;
        }

        var writer = StoredWriter.Of(pair.Key, pair.Value);
        present = new LiveKeyUsage(revision.Main, (int)revision.Sub, bytes, _groups.IndexOf(pair.Key, writer.Name), pair.Rewrites);

        // etcd stores no timestamps, so date each write by the newest managedFields time seen so far. Start measuring after the compacted
        // revision, because only from there on is the history complete.
        if (writer.Time > _clock && _since == 0 && revision.Main > _compacted)
            _since = writer.Time;
        _clock = Math.Max(_clock, writer.Time);
    }

    private EtcdUsage Report(BoltValueReader file, long size, long inUse)
    {
        foreach (var present in _present.Values)
        {
            var group = _groups.All[present.Group];
            group.Objects++;
            group.Bytes += present.Bytes;
            group.Rewrites += present.Rewrites;
        }

        return new EtcdUsage
        {
            Revision = Math.Max(_revision, _compacted),
            SizeBytes = size,
            InUseBytes = inUse,
            Growth = _since > 0 && _clock - _since >= ShortestSeconds ? new UsageSinceCompaction(_clock - _since, _written, _added) : null,
            Top = _groups.Top(),
            Resources = _groups.By(group => group.Resource),
            Namespaces = _groups.By(group => group.Namespace),
            Writers = _groups.By(group => group.Writer),
            Largest = Highest(file, present => present.Bytes),
            MostRewritten = Highest(file, present => (long)present.Bytes * present.Rewrites),
        };
    }

    /// <summary>Lists the objects with the highest weight. Their keys are not kept in memory, so they are read from the file.</summary>
    private List<ObjectUsage> Highest(BoltValueReader file, Func<LiveKeyUsage, long> weight)
    {
        var highest = new PriorityQueue<LiveKeyUsage, long>();
        foreach (var present in _present.Values.Where(one => weight(one) > 0))
        {
            if (highest.Count < Listed)
                highest.Enqueue(present, weight(present));
            else
                highest.EnqueueDequeue(present, weight(present));
        }

        var objects = new List<ObjectUsage>();
        while (highest.TryDequeue(out var next, out _))
        {
            var stored = file.TryRead(DatabaseInspector.KeyBucket, new RevisionKey(next.Main, next.Sub, IsDeletion: false).ToBytes());
            var key = Encoding.UTF8.GetString(StoredKeyValue.Parse(stored).Key);
            objects.Insert(0, new ObjectUsage(key, _groups.All[next.Group].Writer, next.Bytes, next.Rewrites));
        }

        return objects;
    }

    [StructLayout(LayoutKind.Auto)]
    private readonly record struct LiveKeyUsage(long Main, int Sub, int Bytes, int Group, int Rewrites);
}
