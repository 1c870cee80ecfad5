namespace Cpctl.DevCluster.Installation;

/// <summary>A node's target revision and the revision that it runs.</summary>
/// <param name="Current">The last committed revision; null before the first.</param>
/// <param name="Failed">The revision that failed on the node; null if none did.</param>
/// <param name="FailureReason">Why that revision failed.</param>
public sealed record NodeRevision(string Name, long Target, long? Current, long? Failed, string? FailureReason, string Phase);
