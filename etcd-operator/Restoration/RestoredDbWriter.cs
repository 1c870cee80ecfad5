using System.Buffers.Binary;
using System.Text;
using Cpctl.Api.Contract.Resources;
using Cpctl.Etcd.Database;

namespace Cpctl.Etcd.Restoration;

/// <summary>
/// Writes the database of a new cluster's first member from another database, as the second of two passes. The result equals a database
/// compacted at the new revision: the latest write of each live key and no history. Leases, alarms and old members are dropped.
/// </summary>
internal sealed class RestoredDbWriter : IBoltVisitor
{
    /// <summary>The buckets that a restore empties, because their entries apply only to the old etcd cluster.</summary>
    private static readonly string[] Emptied = ["alarm", "lease", "members_removed"];

    /// <summary>
    /// The authentication buckets, dropped because the control plane's clients have no etcd users. etcd recreates them empty.
    /// </summary>
    private static readonly string[] Auth = ["auth", "authRoles", "authUsers"];

    private readonly BoltWriter _writer;
    private readonly LiveKeyIndex _present;
    private readonly KeyEditor _edit;
    private readonly long _revision;
    private readonly bool _renewsKeys;
    private readonly SortedDictionary<string, byte[]> _meta = new(StringComparer.Ordinal);
    private readonly List<string> _leftOut = [];
    private string _bucket = "";

    private RestoredDbWriter(BoltWriter writer, LiveKeyIndex present, RevisionBump rule, KeyEditor edit)
    {
        _writer = writer;
        _present = present;
        _edit = edit;
        _revision = RevisionOverflowGuard.Raise(Math.Max(present.Revision, rule.Above), rule.Bump);
        _renewsKeys = rule.RenewsKeys;
    }

    private long Kept { get; set; }

    private long Leased { get; set; }

    private long Dropped { get; set; }

    private long Changed { get; set; }

    /// <exception cref="InvalidDataException">The database is damaged.</exception>
    /// <exception cref="IOException">The source cannot be read, or the output cannot be written.</exception>
    public static RestoredDbSummary Write(
        IByteSource source,
        Stream output,
        RestoredMember member,
        RevisionBump rule,
        KeyEditor edit,
        CancellationToken cancellationToken
    )
    {
        var meta = BoltMeta.Read(source);
        var present = LiveKeyIndex.Of(source, meta, cancellationToken);
        var writer = new BoltWriter(output, meta.PageSize);
        var restored = new RestoredDbWriter(writer, present, rule, edit);
        StrictBoltWalker.Run(source, meta, restored, cancellationToken);
        restored.Finish(member);
        return new RestoredDbSummary(
            present.Revision,
            restored._revision,
            restored.Kept,
            restored.Dropped,
            restored.Leased,
            restored.Changed
        )
        {
            LeftOut = restored._leftOut.Count == 0 ? null : string.Join(", ", restored._leftOut),
        };
    }

    void IBoltVisitor.Bucket(ReadOnlySpan<byte> name)
    {
        _bucket = Encoding.UTF8.GetString(name);
        if (IsCopied(_bucket))
            _writer.Bucket(name);
    }

    void IBoltVisitor.Entry(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        if (_bucket == "key")
            Key(key, value);
        else if (UnsupportedEtcdFeatures.Of(_bucket, key, value) is { } mode)
            _leftOut.Add(mode);
        else if (IsCopied(_bucket))
            _writer.Add(key, value);
        else if (_bucket == "meta" && key.SequenceEqual(EtcdMetaBucketKeys.StorageVersion) && HasOwnLayout(value))
            _meta[Text(key)] = value.ToArray();
    }

    /// <summary>
    /// Whether a restore must keep the database's storageVersion key, because the version is unknown or later than 3.7. For 3.5 to 3.7 the
    /// key is dropped, so that an older etcd can read a backup taken early in a downgrade. That is safe: those databases differ only in
    /// this key, which etcd sets itself (schemaChanges in its storage/schema).
    /// </summary>
    private static bool HasOwnLayout(ReadOnlySpan<byte> storageVersion) =>
        ReleaseVersion.TryParse(Text(storageVersion)) is not { Major: 3, Minor: <= 7 };

    private static bool IsCopied(string bucket) =>
        bucket is not ("members" or "meta") && !Emptied.Contains(bucket) && !Auth.Contains(bucket);

    private void Key(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        var revision = RevisionKey.Parse(key);
        var pair = StoredKeyValue.Parse(value);
        if (!_present.IsLast(revision, pair.Key))
            return;

        // Drop a key with a lease as if the lease had expired: a restore drops all leases, so the key would never expire.
        if (pair.Lease != 0)
        {
            Leased++;
            return;
        }

        var edit = _edit(pair.Key, pair.Value);
        if (edit.IsDropped)
        {
            Dropped++;
            return;
        }

        if (edit.Value is not null)
            Changed++;
        if (_renewsKeys)
            _writer.Add(new RevisionKey(_revision, Kept, IsDeletion: false).ToBytes(), pair.With(edit.Value ?? pair.Value, _revision));
        else if (edit.Value is null)
            _writer.Add(key, value);
        else
            _writer.Add(key, pair.With(edit.Value));
        Kept++;
    }

    private void Finish(RestoredMember member)
    {
        foreach (var bucket in Emptied)
            _writer.Bucket(Encoding.UTF8.GetBytes(bucket));

        _writer.Bucket("members"u8);
        _writer.Add(Encoding.UTF8.GetBytes(member.StoreName), RaftMemberJson.Json(member));

        // Write compaction markers, which make etcd start at the new revision even if no write has that revision.
        var compacted = new RevisionKey(_revision, 0, IsDeletion: false).ToBytes();
        _meta[Text(EtcdMetaBucketKeys.ConsistentIndex)] = BigEndian(InitialRaftFilesWriter.Index);
        _meta[Text(EtcdMetaBucketKeys.Term)] = BigEndian(InitialRaftFilesWriter.Term);
        _meta[Text(EtcdMetaBucketKeys.FinishedCompaction)] = compacted;
        _meta[Text(EtcdMetaBucketKeys.ScheduledCompaction)] = compacted;
        _writer.Bucket(EtcdMetaBucketKeys.Bucket);
        foreach (var (key, value) in _meta)
            _writer.Add(Encoding.UTF8.GetBytes(key), value);

        _writer.Finish();
    }

    private static string Text(ReadOnlySpan<byte> key) => Encoding.UTF8.GetString(key);

    private static byte[] BigEndian(ulong value)
    {
        var bytes = new byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64BigEndian(bytes, value);
        return bytes;
    }
}

/// <param name="OldRevision">The last revision of the source database.</param>
/// <param name="Revision">The restored cluster's first revision; all earlier history is compacted.</param>
/// <param name="Keys">Live keys that were restored.</param>
/// <param name="DroppedKeys">Live keys that the restore's KeyEditor dropped.</param>
/// <param name="LeasedKeys">Live keys that were dropped because they had a lease.</param>
/// <param name="ChangedKeys">Restored keys whose value the KeyEditor replaced.</param>
public sealed record RestoredDbSummary(long OldRevision, long Revision, long Keys, long DroppedKeys, long LeasedKeys, long ChangedKeys)
{
    /// <summary>Describes features of the old etcd that the restore disabled; null when there were none.</summary>
    public string? LeftOut { get; init; }
}
