namespace Cpctl.StaticPods.Verification;

/// <summary>
/// What a pod found out about one target. The writer is the cpctl of the cluster, the reader may be any other version: add fields, never
/// change one.
/// </summary>
/// <param name="Target">As it was asked for.</param>
/// <param name="Milliseconds">Until it answered, or was given up.</param>
/// <param name="Problem">Why it did not; null when it did.</param>
/// <param name="Addresses">What a name resolves to.</param>
internal sealed record ProbeResult(string Target, double Milliseconds, string? Problem, IReadOnlyList<string>? Addresses = null);
