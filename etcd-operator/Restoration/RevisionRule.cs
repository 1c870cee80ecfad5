namespace Cpctl.Etcd.Restoration;

/// <summary>What revisions a restored database begins with.</summary>
/// <param name="Bump">The amount added to the revision, so that it exceeds every revision that a client has seen.</param>
/// <param name="RenewsKeys">
/// Rewrites every key at the new revision. Needed when clients have seen later states of the keys: a restored object must never compare as
/// older than those.
/// </param>
public readonly record struct RevisionRule(long Bump, bool RenewsKeys = false);
