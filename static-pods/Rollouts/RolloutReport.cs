using System.Text.Json.Serialization;

namespace Cpctl.StaticPods.Rollouts;

/// <summary>What <c>cpctl rollout status</c> shows; also its JSON and YAML form.</summary>
/// <param name="LatestRevision">The newest revision; null while there is none.</param>
/// <param name="Phase">Where the rollout is.</param>
/// <param name="Reason">The operator's words for it.</param>
/// <param name="Paused">By the command or by the spec.</param>
/// <param name="Nodes">The control-plane nodes, by name.</param>
public sealed record RolloutReport(long? LatestRevision, RolloutPhase Phase, string Reason, bool Paused, IReadOnlyList<NodeRollout> Nodes)
{
    /// <summary>True when the spec is invalid: then a failure is the spec's, and not the latest revision's.</summary>
    [JsonIgnore]
    public bool IsSpecInvalid { get; init; }
}

/// <summary>One node in a rollout.</summary>
/// <param name="Name">The node.</param>
/// <param name="State">done, applying, waiting, failed, joining or silent.</param>
/// <param name="CurrentRevision">What it runs as committed.</param>
/// <param name="TargetRevision">What it is told to run.</param>
/// <param name="FailedRevision">What it has given up.</param>
/// <param name="Why">What it does or waits for; null when it is done.</param>
public sealed record NodeRollout(string Name, string State, long? CurrentRevision, long TargetRevision, long? FailedRevision, string? Why);

/// <summary>Where a rollout is.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<RolloutPhase>))]
public enum RolloutPhase
{
    /// <summary>The present spec has no revision yet, or no operator has said anything about it.</summary>
    [JsonStringEnumMemberName("pending")]
    Pending,

    /// <summary>Nodes are on the way, or wait for their turn.</summary>
    [JsonStringEnumMemberName("rollingOut")]
    RollingOut,

    /// <summary>No operator works: what the status says is nobody's word any more.</summary>
    [JsonStringEnumMemberName("stalled")]
    Stalled,

    /// <summary>Paused, and nodes are left to do.</summary>
    [JsonStringEnumMemberName("paused")]
    Paused,

    /// <summary>The latest revision failed on a node: nobody else gets it.</summary>
    [JsonStringEnumMemberName("failed")]
    Failed,

    /// <summary>Every node runs the latest revision.</summary>
    [JsonStringEnumMemberName("complete")]
    Complete,
}
