using System.Text.Json.Serialization;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.StaticPods.Rollouts;

/// <summary>What <c>cpctl rollout status</c> shows; also its JSON and YAML form.</summary>
/// <param name="LatestRevision">The newest revision; null while there is none.</param>
/// <param name="Reason">The operator's explanation of the phase.</param>
/// <param name="Paused">Whether `cpctl rollout pause` or the spec has paused the rollout.</param>
/// <param name="Nodes">The control-plane nodes, by name.</param>
public sealed record RolloutReport(
    long? LatestRevision,
    RolloutPhase Phase,
    string Reason,
    bool Paused,
    IReadOnlyList<NodeRolloutStatus> Nodes
)
{
    /// <summary>
    /// The progress of the rollouts to workers, pools, kube-proxy and DNS, which are not part of a control-plane revision.
    /// </summary>
    public IReadOnlyList<BatchRolloutSummary> Changes { get; init; } = [];

    /// <summary>Whether the spec is invalid; a failure then refers to the spec, not to the latest revision.</summary>
    [JsonIgnore]
    public bool IsSpecInvalid { get; init; }
}

/// <param name="State">done, applying, waiting, failed, joining or silent.</param>
/// <param name="CurrentRevision">The revision that the node has applied successfully and runs.</param>
/// <param name="TargetRevision">The revision assigned to the node.</param>
/// <param name="Why">What the node is doing or waiting for; null when it is up to date.</param>
public sealed record NodeRolloutStatus(
    string Name,
    string State,
    long? CurrentRevision,
    long TargetRevision,
    long? FailedRevision,
    string? Why
);

[JsonConverter(typeof(JsonStringEnumConverter<RolloutPhase>))]
public enum RolloutPhase
{
    /// <summary>The current spec has no revision yet, or no operator has reported on it.</summary>
    [JsonStringEnumMemberName("pending")]
    Pending,

    /// <summary>Nodes are applying the revision or waiting for their turn.</summary>
    [JsonStringEnumMemberName("rollingOut")]
    RollingOut,

    /// <summary>No operator is working, so the status is stale.</summary>
    [JsonStringEnumMemberName("stalled")]
    Stalled,

    /// <summary>The rollout is paused, and some nodes are still outdated.</summary>
    [JsonStringEnumMemberName("paused")]
    Paused,

    /// <summary>The latest revision failed on a node or in its rehearsal, and is assigned to no other node.</summary>
    [JsonStringEnumMemberName("failed")]
    Failed,

    /// <summary>Every node runs the latest revision, and every other change is complete.</summary>
    [JsonStringEnumMemberName("complete")]
    Complete,
}
