namespace Cpctl.DevCluster.Load;

/// <summary>One request and its outcome.</summary>
/// <param name="Started">The start time, relative to the start of the load.</param>
/// <param name="Ended">The end time, relative to the start of the load.</param>
/// <param name="Failure">What the client saw; null when the request was acknowledged.</param>
/// <param name="IsCut">Whether a reused connection closed without a response to this request.</param>
/// <param name="Repeats">The number of retries that the server requested with Retry-After.</param>
public sealed record Attempt(TimeSpan Started, TimeSpan Ended, bool IsWrite, string? Failure, bool IsCut = false, int Repeats = 0);
