using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.StaticPods.NodeObjects;
using Cpctl.StaticPods.Revisions;
using Cpctl.StaticPods.Rollouts;

namespace Cpctl.Cluster.Status;

/// <summary>What the status of a control plane is computed from.</summary>
internal sealed record StatusInputs
{
    public required ControlPlane ControlPlane { get; init; }

    /// <summary>The ControlPlaneNode objects of the control-plane nodes, with their agents' reports.</summary>
    public required IReadOnlyList<ControlPlaneNode> Nodes { get; init; }

    public IReadOnlyList<ControlPlaneNode> Workers { get; init; } = [];

    /// <summary>The rollout state of each control-plane node.</summary>
    public required IReadOnlyList<RolloutNode> Rollout { get; init; }

    /// <summary>The last decision of the control-plane rollout; null before its first.</summary>
    public RolloutStep? Step { get; init; }

    /// <summary>The rollout's last step, if that step stopped rolling out the latest revision after a failure; otherwise null.</summary>
    public RolloutStep.Stopped? LatestStop => Step is RolloutStep.Stopped stop && stop.Revision >= Latest ? stop : null;

    /// <summary>The latest progress of the batched rollouts, such as those of workers and add-ons; null until each has reported.</summary>
    public IReadOnlyList<BatchRolloutSummary>? Waves { get; init; }

    /// <summary>The spec's validation problems; empty if it is valid.</summary>
    public IReadOnlyList<ConfigProblem> Problems { get; init; } = [];

    /// <summary>Why the newest revision does not match the spec; null if it does, or if the spec is invalid.</summary>
    public string? RevisionMismatch { get; init; }

    /// <summary>The newest revision that was ever made; null while there is none.</summary>
    public long? Latest { get; init; }

    /// <summary>The image of agent and operator in the newest revision; null while there is none.</summary>
    public string? CpctlImage { get; init; }

    /// <summary>The API endpoint (host:port) in the newest revision; null while there is none.</summary>
    public string? Endpoint { get; init; }

    /// <summary>The progress of the move to another API endpoint; null unless the spec requests one.</summary>
    public EndpointMove? Move { get; init; }

    /// <summary>The Kubernetes version of a revision; null when that revision is gone.</summary>
    public required Func<long, string?> VersionOf { get; init; }

    /// <summary>How far a node's clock is ahead of the operator's, by the node's name; null while they agree.</summary>
    public Func<string, TimeSpan?> ClockOffset { get; init; } = _ => null;

    /// <summary>The condition rules of other features.</summary>
    public IReadOnlyList<IConditionRule> Rules { get; init; } = [];

    public required DateTimeOffset Now { get; init; }
}
