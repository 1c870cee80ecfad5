using System.Text;
using Cpctl.Api.Contract.Resources;
using Cpctl.Etcd.Client;

namespace Cpctl.Etcd.Database;

/// <summary>Checks and summarizes a snapshot or a stopped member's database in one pass, without running etcd.</summary>
internal sealed class DatabaseInspector : IBoltVisitor
{
    internal const string KeyBucket = "key";

    private readonly LiveKeyStatisticsCollector _keys = new();
    private readonly List<BucketUsage> _buckets = [];
    private readonly List<EtcdMemberListEntry> _members = [];
    private readonly List<string> _modes = [];
    private readonly bool _followsKeys;
    private Crc32C _hash;
    private string _bucket = "";
    private long _entries;
    private long _bytes;
    private long _revision;
    private long _compactRevision;
    private ReleaseVersion? _writtenFor;

    private DatabaseInspector(bool followsKeys) => _followsKeys = followsKeys;

    /// <summary>Inspects the database; damage is reported, not thrown. Uses about 45 bytes per live key plus 1 to 2 MB.</summary>
    /// <exception cref="InvalidDataException">The file is not a bbolt database: both meta pages are invalid.</exception>
    /// <exception cref="IOException">The meta pages cannot be read.</exception>
    public static DatabaseReport Run(IByteSource file, CancellationToken cancellationToken) =>
        Run(file, followsKeys: true, cancellationToken);

    /// <summary>Inspects the database in constant memory, by leaving the statistics about live keys out of the report.</summary>
    /// <inheritdoc cref="Run(IByteSource, CancellationToken)" path="/exception"/>
    public static DatabaseReport RunWithoutKeyStatistics(IByteSource file, CancellationToken cancellationToken) =>
        Run(file, followsKeys: false, cancellationToken);

    private static DatabaseReport Run(IByteSource file, bool followsKeys, CancellationToken cancellationToken)
    {
        var meta = BoltMeta.Read(file);
        var damage = new DatabaseDamageCollector(meta.PageSize);
        var inspection = new DatabaseInspector(followsKeys);
        var walk = new BoltWalker(file, meta, inspection, damage);
        walk.Run(cancellationToken);
        foreach (var missing in RequiredBuckets.Missing(inspection._buckets.Select(bucket => bucket.Name).Append(inspection._bucket)))
            damage.Add(missing);

        return inspection.Report(file, meta, walk, damage);
    }

    void IBoltVisitor.Bucket(ReadOnlySpan<byte> name)
    {
        EndBucket();
        _bucket = Encoding.UTF8.GetString(name);
        _hash.Add(name);
    }

    void IBoltVisitor.Entry(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        _hash.Add(key);
        _hash.Add(value);
        _entries++;
        _bytes += key.Length + value.Length;
        if (UnsupportedEtcdFeatures.Of(_bucket, key, value) is { } mode)
            _modes.Add(mode);

        switch (_bucket)
        {
            case KeyBucket:
                var revision = RevisionKey.Parse(key);
                _revision = revision.Main;
                var pair = StoredKeyValue.Parse(value);
                if (_followsKeys)
                    _keys.Add(revision, pair);
                break;
            case "members":
                _members.Add(StoredMemberParser.Parse(key, value));
                break;
            case "cluster" when key.SequenceEqual("clusterVersion"u8):
                _writtenFor = ReleaseVersion.TryParse(Encoding.UTF8.GetString(value));
                break;
            case "meta" when key.SequenceEqual("finishedCompactRev"u8):
                _compactRevision = RevisionKey.Parse(value).Main;
                break;
        }
    }

    private void EndBucket()
    {
        if (_bucket.Length > 0)
            _buckets.Add(new BucketUsage(_bucket, _entries, _bytes));

        (_entries, _bytes) = (0, 0);
    }

    private DatabaseReport Report(IByteSource file, BoltMeta meta, BoltWalker walk, DatabaseDamageCollector damage)
    {
        EndBucket();
        return new DatabaseReport
        {
            SizeBytes = (long)Math.Min(meta.Pages, (ulong)(long.MaxValue / meta.PageSize)) * meta.PageSize,
            InUseBytes = (long)walk.PagesInUse * meta.PageSize,
            Revision = _revision,
            CompactRevision = _compactRevision,
            TotalEntries = _buckets.Sum(bucket => bucket.Entries),
            Hash = damage.Count == 0 ? _hash.Value : null,
            WrittenFor = _writtenFor,
            Modes = _modes,
            Members = _members,
            Buckets = _buckets,
            Types = _keys.Types(),
            Namespaces = _keys.Namespaces(),
            Largest = Largest(file),
            Notes = [.. Notes(meta)],
            Damage = damage.First,
            DamageCount = damage.Count,
        };
    }

    private IEnumerable<string> Notes(BoltMeta meta)
    {
        if (meta.IsAlone)
            yield return "one of the two meta pages is broken, probably by a crash during a write; etcd and a restore use the other one";

        if (_compactRevision > _revision)
            yield return $"it was compacted at revision {_compactRevision}, after its last write, {_revision}: etcd continues from there";

        var last = Math.Max(_revision, _compactRevision);
        if (RevisionOverflowGuard.IsNear(last))
            yield return $"its revision, {last}, is near the 64-bit limit and can't be raised, so a restore refuses it";
    }

    private IReadOnlyList<LargeKey> Largest(IByteSource file)
    {
        try
        {
            return _keys.Largest(new BoltValueReader(file));
        }
        catch (Exception e) when (e is InvalidDataException or IOException)
        {
            // Return an empty list: the scan of the database's pages has already reported this damage.
            return [];
        }
    }
}
