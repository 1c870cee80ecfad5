using Cpctl.Recovery.Objects;

namespace Cpctl.Recovery.Rehearsal;

/// <summary>What one Kubernetes release did with its copy of the cluster's data in an upgrade rehearsal.</summary>
/// <param name="After">The workloads after the controllers have run.</param>
internal sealed record ClusterCopyObservation(ClusterCopyContentSummary Before, WorkloadSnapshot After)
{
    /// <summary>The component that did not start; null if all started.</summary>
    public (string Component, string Reason)? Failure { get; init; }

    /// <summary>What the observer still waited for when its time ran out; null if the controllers settled.</summary>
    public string? Unsettled { get; init; }

    public static ClusterCopyObservation NotStarted(string component, string reason) => new(new(), new()) { Failure = (component, reason) };
}

/// <summary>A summary of what a copy's API server serves before any controller has run.</summary>
internal sealed record ClusterCopyContentSummary
{
    /// <summary>The built-in kinds, once for each served version.</summary>
    public IReadOnlyList<ObjectKind> Apis { get; init; } = [];

    /// <summary>The number of objects, by kind.</summary>
    public Dictionary<string, int> Counts { get; } = new(StringComparer.Ordinal);

    /// <summary>The objects written by clients other than Kubernetes' own components, by kind and the API version used.</summary>
    public Dictionary<(string Kind, string ApiVersion), List<ObjectName>> Written { get; } = [];

    /// <summary>The kinds that could not be listed, each with the reason.</summary>
    public IReadOnlyDictionary<string, string> Unreadable { get; init; } = new Dictionary<string, string>(StringComparer.Ordinal);

    public Dictionary<ObjectName, ApiObject> Samples { get; } = [];

    /// <summary>The validation error of each sample object's dry-run write, or null if it is valid. Other failures are omitted.</summary>
    public Dictionary<(ObjectName Name, string Verb), string?> DryRuns { get; } = [];

    public WorkloadSnapshot Workloads { get; init; } = new();
}
