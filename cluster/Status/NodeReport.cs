using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.NodeLocal;

namespace Cpctl.Cluster.Status;

/// <summary>The node's state as the agent reports it over the local socket, with or without an API.</summary>
public sealed record NodeReport
{
    /// <summary>When the agent last observed the node.</summary>
    public required DateTimeOffset Time { get; init; }

    /// <summary>The node's ControlPlaneNode object, with the spec that the agent last knew and the current status.</summary>
    public required ControlPlaneNode Node { get; init; }

    /// <summary>Why the agent can't reach the API; null when it can.</summary>
    public string? ApiProblem { get; init; }

    /// <summary>A message that says what blocks the agent's next step; null when nothing does.</summary>
    public string? Waiting { get; init; }

    /// <summary>The etcd cluster as its members report it; null when none answers.</summary>
    public EtcdClusterStatus? Etcd { get; init; }

    /// <summary>The latest entries of the journal in which the agent records its steps, oldest first.</summary>
    public IReadOnlyList<PhaseJournalEntry> Journal { get; set; } = [];

    /// <summary>What a node's shutdown still waits for; null once other nodes have taken over its work.</summary>
    public string? PendingHandOver() =>
        Node.Status is { Phase: not AgentPhases.ShutDown, Components.Count: > 0 } ? Waiting ?? "components are stopping" : null;
}
