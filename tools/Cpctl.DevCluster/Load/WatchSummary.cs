namespace Cpctl.DevCluster.Load;

/// <summary>What a watch saw within a span of time.</summary>
/// <param name="Events">A summary in which requests are events, and failures are failed attempts to open the watch.</param>
/// <param name="LongestDelay">
/// The longest time from a write's acknowledgement to its event, and when that acknowledgement came; null without writes.
/// </param>
public sealed record WatchSummary(RouteSummary Events, Gap? LongestDelay);
