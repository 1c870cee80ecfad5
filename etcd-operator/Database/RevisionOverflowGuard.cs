namespace Cpctl.Etcd.Database;

/// <summary>
/// Guards against revision overflow. etcd counts revisions in 63 bits without checking for overflow, and a restored store needs room for
/// the revision bump and for later writes.
/// </summary>
public static class RevisionOverflowGuard
{
    /// <summary>
    /// The headroom that must remain between a database's revision and the largest possible etcd revision. It is more than a cluster writes
    /// in its lifetime, and twice what a restore adds.
    /// </summary>
    private const long Room = 1L << 40;

    public static bool IsNear(long revision) => revision > long.MaxValue - Room;

    /// <param name="revision">The revision of the last write or the last compaction, whichever is later.</param>
    /// <param name="bump">The amount to add.</param>
    /// <exception cref="InvalidDataException">The result would be too close to the limit.</exception>
    public static long Raise(long revision, long bump) =>
        IsNear(revision) || bump > Room
            ? throw new InvalidDataException(
                $"its revision, {revision}, is near the 64-bit limit and can't be raised by {bump}, which a restore requires"
            )
            : revision + bump;
}
