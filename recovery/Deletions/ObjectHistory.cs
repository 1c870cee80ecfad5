using System.Text;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Etcd.Database;
using Cpctl.Etcd.Restoration;
using Cpctl.Pki.Signers;
using Cpctl.Recovery.Bundles;
using Cpctl.Recovery.Kinds;
using Cpctl.Recovery.Objects;
using Cpctl.Recovery.PointsInTime;
using Cpctl.Recovery.Restore.Foreign;
using Cpctl.Recovery.Segments;

namespace Cpctl.Recovery.Deletions;

/// <summary>Tracks a backup bundle's objects through later etcd changes, and records when and why each deletion began. Pure.</summary>
/// <param name="signers">The cluster's keys. The list grows while segments are read.</param>
internal sealed class ObjectHistory(IReadOnlyList<SignerSet> signers)
{
    private readonly Dictionary<ObjectName, (TrackedObject Target, ObjectDeletion? Deletion)> _objects = [];
    private readonly Dictionary<string, ObjectDeletion> _byUid = new(StringComparer.Ordinal);
    private (int Signers, EtcdValueDecryptor Decryptor) _keys = (0, new([]));

    /// <summary>The deletions in the order in which they began.</summary>
    public List<ObjectDeletion> Deletions { get; } = [];

    /// <summary>The names of every kind for which an object or a CRD was seen, by the resource name that etcd's keys use.</summary>
    public Dictionary<string, KindNames> Kinds { get; } = new(StringComparer.Ordinal);

    /// <summary>The objects that exist after the last change, and are not being deleted.</summary>
    public IEnumerable<TrackedObject> Alive => _objects.Values.Where(one => one.Deletion is null).Select(one => one.Target);

    /// <exception cref="InvalidDataException">The snapshot is damaged.</exception>
    public void Load(OpenedBundle bundle, CancellationToken cancellationToken) =>
        SnapshotKeyReader.Visit(bundle.Snapshot, (key, value) => Load(key, value, bundle.Revision, bundle.Time), cancellationToken);

    public void Load(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, long revision, DateTimeOffset time)
    {
        var name = NameOf(key);
        var target = new TrackedObject(name, Read(name.Kind, key, value), 0);
        _objects[name] = (
            target,
            target.Metadata.DeletedAt is null ? null : Record(new(target, revision, time, DeletionStart.Earlier, null))
        );
    }

    /// <summary>Applies the next change, and describes it.</summary>
    public ObjectChange Add(SegmentChange change)
    {
        var pair = StoredKeyValue.Parse(change.Pair);
        var name = NameOf(pair.Key);
        if (!_objects.Remove(name, out var entry))
            entry = (new(name, Read(name.Kind, pair.Key, []), change.Revision), null);
        var target = change.IsDeletion ? entry.Target : entry.Target with { Metadata = Read(name.Kind, pair.Key, pair.Value) };
        var begins = entry.Deletion is null && (change.IsDeletion || target.Metadata.DeletedAt is not null);

        // Prefer a clearly earlier deletionTimestamp, because a backup that is catching up receives changes late. Otherwise use the time of
        // receipt: a deletionTimestamp has only whole seconds, and a pod's lies in the future.
        var time = target.Metadata.DeletedAt is { } marked && marked.AddSeconds(2) < change.Seen ? marked : change.Seen;
        var deletion = begins ? Record(new(target, change.Revision - 1, time, DeletionStart.Seen, CauseOf(target))) : entry.Deletion;
        if (!change.IsDeletion)
            _objects[name] = (target, deletion);

        var what =
            change.IsDeletion ? ObjectChange.Deleted
            : pair.IsFirst ? ObjectChange.Created
            : ObjectChange.Changed;
        return new(change.Seen, change.Revision, what, name.Kind, name.Namespace, name.Name, begins && !change.IsDeletion);
    }

    /// <summary>Whether a kind name that the user typed refers to this resource, which is named as in etcd's keys.</summary>
    public bool IsCalled(string type, string text) => type == text || Kinds.GetValueOrDefault(type)?.Include(text) == true;

    /// <exception cref="CpctlException">Exit code 2: neither Kubernetes nor the backup has a kind of that name.</exception>
    public static void RequireKnown(string text, IEnumerable<KindNames> stored)
    {
        List<KindNames> known = [.. KindNames.BuiltIn, .. stored];
        if (Array.Find(text.Split(','), one => !known.Exists(kind => kind.Stored == one || kind.Include(one))) is not { } unknown)
            return;

        var close = SpellingSuggestion.Closest(unknown, known.SelectMany(kind => kind.Others.Prepend(kind.Id).Prepend(kind.Plural)));
        throw new CpctlException(
            ExitCode.BadInput,
            $"the kind {unknown} is unknown",
            "neither Kubernetes nor the part of the backup that was read has it",
            close is null ? "Use a name that `kubectl api-resources` lists, such as configmaps." : $"Did you mean {close}?"
        );
    }

    /// <summary>
    /// Returns the newest deletion of each selected object. An object that exists at the last stored change, but no longer in the running
    /// cluster, counts as deleted after that change.
    /// </summary>
    /// <param name="live">The uid that each selected object has in the cluster now; null if it is gone or being deleted.</param>
    public List<ObjectDeletion> Newest(IReadOnlyDictionary<ObjectName, string?> live, long revision, DateTimeOffset time) =>
        [
            .. Alive
                .Where(one => live.TryGetValue(one.Name, out var uid) && (uid is null || one.Metadata.Uid.Length > 0))
                .Select(one => new ObjectDeletion(one, revision, time, DeletionStart.Later, CauseOf(one)))
                .Concat(Enumerable.Reverse(Deletions))
                .Where(one => live.TryGetValue(one.Name, out var uid) && uid != one.Target.Metadata.Uid)
                .DistinctBy(one => one.Name),
        ];

    private static ObjectName NameOf(ReadOnlySpan<byte> key)
    {
        var (resource, text) = (ResourceKey.Parse(key), Encoding.UTF8.GetString(key));
        return new(resource.Type, resource.Namespace, resource.Type == ResourceKey.Other ? text : text[(text.LastIndexOf('/') + 1)..]);
    }

    private ObjectDeletion Record(ObjectDeletion deletion)
    {
        Deletions.Add(deletion);
        return _byUid[deletion.Target.Metadata.Uid] = deletion;
    }

    /// <summary>Returns the deletion that cascades to an object. The garbage collector acts only if all its owners are deleted.</summary>
    private ObjectDeletion? CauseOf(TrackedObject target)
    {
        var owners = target.Metadata.Owners.Select(uid => _byUid.GetValueOrDefault(uid)).ToList();
        ObjectDeletion?[] causes =
        [
            owners.Contains(null) ? null : owners.MaxBy(owner => owner!.Before),
            _objects.GetValueOrDefault(new(ObjectKind.Definitions, null, target.Name.Kind)).Deletion,
            _objects.GetValueOrDefault(new(ObjectKind.Namespaces, null, target.Name.Namespace ?? "")).Deletion,
        ];
        return causes.OfType<ObjectDeletion>().MinBy(cause => cause.Chain.Last().Before);
    }

    /// <summary>Decrypts a value and returns its metadata. Also records the names of its kind, and of the kind a CRD defines.</summary>
    private ObjectDeletionMetadata Read(string type, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        if (_keys.Signers != signers.Count)
            _keys = (signers.Count, new([.. signers.SelectMany(set => set.Encryption.All)]));
        var plain = EncryptionPrefix.Of(value) is { } prefix ? _keys.Decryptor.Open(prefix, key, value).Content.AsSpan() : value;
        if (!Kinds.ContainsKey(type))
            Kinds[type] = KindNames.OfStored(type);
        if (type == ObjectKind.Definitions && ObjectDeletionMetadata.JsonField(plain, "spec")?["names"] is { } names)
        {
            var defined = NameOf(key).Name;
            Kinds[defined] = KindNames.OfStored(defined) with
            {
                Others = [$"{names["kind"]}", $"{names["singular"]}", .. ObjectJson.Texts(names["shortNames"])],
            };
        }

        return ObjectDeletionMetadata.Of(plain) ?? new("", null, []);
    }
}
