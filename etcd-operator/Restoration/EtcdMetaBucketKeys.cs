namespace Cpctl.Etcd.Restoration;

/// <summary>The name and keys of etcd's bbolt bucket "meta", as etcd's mvcc and cindex packages write them.</summary>
internal static class EtcdMetaBucketKeys
{
    public static ReadOnlySpan<byte> Bucket => "meta"u8;

    /// <summary>The raft index of the last entry that is in the database.</summary>
    public static ReadOnlySpan<byte> ConsistentIndex => "consistent_index"u8;

    public static ReadOnlySpan<byte> Term => "term"u8;

    public static ReadOnlySpan<byte> FinishedCompaction => "finishedCompactRev"u8;

    public static ReadOnlySpan<byte> ScheduledCompaction => "scheduledCompactRev"u8;

    /// <summary>The etcd release whose schema the database has; written from 3.6 on.</summary>
    public static ReadOnlySpan<byte> StorageVersion => "storageVersion"u8;
}
