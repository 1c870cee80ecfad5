namespace Cpctl.Etcd.Client;

public sealed record EtcdKeyValue(string Key, ReadOnlyMemory<byte> Value, long CreateRevision, long ModRevision, long Version);

/// <summary>One page of a paginated etcd range read.</summary>
/// <param name="Values">In the order of their keys.</param>
/// <param name="Revision">The revision that was read; the next page must be read at the same revision.</param>
/// <param name="HasMore">Whether keys follow.</param>
public sealed record EtcdRangePage(IReadOnlyList<EtcdKeyValue> Values, long Revision, bool HasMore);

/// <param name="Succeeded">The condition held and the write was made.</param>
/// <param name="Revision">The store's revision after the call.</param>
public sealed record EtcdWriteResult(bool Succeeded, long Revision);

/// <summary>
/// An etcd member's hash of all its keys. Two members' hashes are comparable only if both the revision and the compact revision match.
/// </summary>
/// <param name="Hash">CRC-32C of the key space.</param>
/// <param name="Revision">The revision hashed.</param>
/// <param name="CompactRevision">The compaction revision at the time of hashing.</param>
public sealed record EtcdHash(uint Hash, long Revision, long CompactRevision);
