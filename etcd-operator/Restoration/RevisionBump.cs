namespace Cpctl.Etcd.Restoration;

/// <summary>How a restore raises the etcd revision of the database and of its keys.</summary>
/// <param name="Bump">The amount added to the revision, so that it exceeds every revision that a client has seen.</param>
/// <param name="RenewsKeys">Whether to rewrite every key at the new revision. Needed when clients have seen newer versions of the keys,
/// because a restored object must never look older than a version that a client holds.</param>
/// <param name="Above">A revision that the cluster reached after the backup. If it exceeds the backup's, the bump is added to it.</param>
public readonly record struct RevisionBump(long Bump, bool RenewsKeys = false, long Above = 0);
