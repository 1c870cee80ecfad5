namespace Cpctl.Cluster.Manifests;

/// <summary>The result of one reconciliation of all manifest sets.</summary>
/// <param name="Sets">The number of sets.</param>
/// <param name="Applied">How many objects were applied.</param>
/// <param name="Problems">One clause each: which object of which set, why, and what to do.</param>
/// <param name="Kept">Objects that are in no set any more, and that a person has to delete.</param>
public sealed record ManifestsReport(int Sets, int Applied, IReadOnlyList<string> Problems, IReadOnlyList<string> Kept)
{
    /// <summary>One clause for each applied workload that has no available pod.</summary>
    public IReadOnlyList<string> Stopped { get; init; } = [];
}
