using System.Globalization;
using Cpctl.Api.Contract.Resources;
using Cpctl.Etcd.Client;

namespace Cpctl.Etcd.Database;

/// <summary>The result of reading a whole etcd database.</summary>
public sealed record DatabaseReport
{
    /// <summary>The size as etcd's tools count it: all pages, including free ones, without a snapshot's trailing hash.</summary>
    public required long SizeBytes { get; init; }

    /// <summary>The size of the pages in use.</summary>
    public required long InUseBytes { get; init; }

    /// <summary>The revision of the last write.</summary>
    public required long Revision { get; init; }

    /// <summary>The revision of the last compaction; 0 when the database was never compacted.</summary>
    public required long CompactRevision { get; init; }

    /// <summary>The number of entries in all buckets, which `etcdutl snapshot status` prints as total keys.</summary>
    public required long TotalEntries { get; init; }

    /// <summary>The hash that `etcdutl snapshot status` prints; null when the database is damaged.</summary>
    public required uint? Hash { get; init; }

    /// <summary>etcd's cluster version, the release for which the data is written; null before the first election.</summary>
    public required ReleaseVersion? WrittenFor { get; init; }

    /// <summary>The enabled etcd features that Kubernetes does not use, such as etcd's authentication. A restore turns them off.</summary>
    public IReadOnlyList<string> Modes { get; init; } = [];

    public required IReadOnlyList<EtcdMemberListEntry> Members { get; init; }

    public required IReadOnlyList<BucketUsage> Buckets { get; init; }

    /// <summary>Usage by resource type, largest first.</summary>
    public required IReadOnlyList<KeySpaceUsage> Types { get; init; }

    /// <summary>Usage by namespace, largest first.</summary>
    public required IReadOnlyList<KeySpaceUsage> Namespaces { get; init; }

    public required IReadOnlyList<LargeKey> Largest { get; init; }

    /// <summary>Unusual findings that are not damage: etcd reads the database as it is.</summary>
    public required IReadOnlyList<string> Notes { get; init; }

    /// <summary>The damage found; only the first entries when there are many.</summary>
    public required IReadOnlyList<DatabaseDamage> Damage { get; init; }

    public required int DamageCount { get; init; }

    /// <summary>The revision from which etcd would continue: that of the last write or the last compaction, whichever is later.</summary>
    public long LastRevision => Math.Max(Revision, CompactRevision);

    public long Keys => Types.Sum(type => type.Keys);

    /// <summary>The share of the file that defragmentation would reclaim, 0 to 1.</summary>
    public double Fragmentation => SizeBytes == 0 ? 0 : 1 - ((double)InUseBytes / SizeBytes);

    /// <summary>The hash as etcd's own tools write it: hexadecimal without leading zeros.</summary>
    public string? HashText => Hash?.ToString("x", CultureInfo.InvariantCulture);

    public bool IsIntact => DamageCount == 0;
}

/// <param name="Entries">The number of entries. etcd's bucket "key" has one for each write that compaction has not removed.</param>
/// <param name="Bytes">The total size of keys and values.</param>
public sealed record BucketUsage(string Name, long Entries, long Bytes);

/// <summary>The space that the live keys of one resource type or namespace use, without their earlier versions.</summary>
/// <param name="Name">A resource type or a namespace; "-" for keys without one.</param>
/// <param name="Bytes">The total size of keys and values.</param>
public sealed record KeySpaceUsage(string Name, long Keys, long Bytes);

/// <summary>One of the largest live keys.</summary>
/// <param name="Bytes">The size of the key and its value.</param>
/// <param name="ModRevision">Revision of its last write.</param>
public sealed record LargeKey(string Key, long Bytes, long ModRevision);

/// <param name="OffsetBytes">The position in the file; null when the damage has no particular position.</param>
/// <param name="What">A description of the damage.</param>
public sealed record DatabaseDamage(long? OffsetBytes, string What);
