using Cpctl.Api.Contract.Resources;

namespace Cpctl.StaticPods.NodeObjects;

/// <summary>Decides when a node's agent counts as silent, for rollouts, conditions, backups and commands alike. Pure.</summary>
public static class AgentLiveness
{
    /// <summary>
    /// The age of the last heartbeat at which an agent counts as silent. It spans three heartbeats, because one can be lost when the API
    /// server that the agent is connected to is replaced.
    /// </summary>
    public static readonly TimeSpan Limit = TimeSpan.FromSeconds(100);

    public static readonly TimeSpan ControlPlaneHeartbeat = TimeSpan.FromSeconds(15);

    public static readonly TimeSpan WorkerHeartbeat = TimeSpan.FromSeconds(30);

    /// <summary>The age at which a control-plane node's heartbeat is overdue. It allows for two requests that time out.</summary>
    private static readonly TimeSpan LateLimit = TimeSpan.FromSeconds(40);

    /// <summary>
    /// The age at which a worker's heartbeat is overdue. With the operator's check every ten seconds, the ControlPlane's status reports a
    /// lost worker within a minute.
    /// </summary>
    private static readonly TimeSpan WorkerLateLimit = TimeSpan.FromSeconds(45);

    /// <summary>The age at which an agent's observation of its node is outdated. An agent observes its node every five seconds.</summary>
    private static readonly TimeSpan FactLifetime = TimeSpan.FromSeconds(35);

    /// <summary>Whether the node's last heartbeat is too old, or it has never sent one.</summary>
    /// <param name="node">The node, with its heartbeat converted to the clock of <paramref name="now"/> by
    /// <c>NodeClocks</c>.</param>
    public static bool IsSilent(ControlPlaneNode node, DateTimeOffset now) =>
        node.Status?.LastHeartbeat is not { } heartbeat || now - heartbeat >= Limit;

    /// <summary>
    /// Whether the node's heartbeat is overdue. This only shows in the status; controllers act later, once <see cref="IsSilent"/> is true.
    /// An agent of an earlier cpctl release, which sends no diagnostics, counts as late only once it is silent.
    /// </summary>
    public static bool IsLate(ControlPlaneNode node, DateTimeOffset now) =>
        IsSilent(node, now)
        || (DiagnosticsOf(node) is { } sent && now - sent.ReportedAt >= (node.Spec.Role == NodeRoles.Worker ? WorkerLateLimit : LateLimit));

    /// <summary>
    /// Whether the node's status is current: its agent sends heartbeats, and has observed the node recently. A worker's status counts as
    /// current until its agent is silent, so that a rollout does not skip a worker for one lost heartbeat.
    /// </summary>
    public static bool IsObserved(ControlPlaneNode node, DateTimeOffset now) =>
        !(node.Spec.Role == NodeRoles.Worker ? IsSilent(node, now) : IsLate(node, now))
        && !(DiagnosticsOf(node) is { } diagnostics && IsStale(diagnostics));

    /// <summary>
    /// Whether the agent's observation of its node was already outdated when the agent reported it. Both timestamps come from the same
    /// clock.
    /// </summary>
    public static bool IsStale(NodeDiagnostics diagnostics) =>
        diagnostics.ObservedAt is not { } observed || diagnostics.ReportedAt - observed >= FactLifetime;

    /// <summary>The names of the node's status fields that count as unknown, because the agent has not refreshed them in time.</summary>
    public static IEnumerable<string> OutdatedFacts(ControlPlaneNode node) =>
        (DiagnosticsOf(node)?.Facts ?? []).Where(fact => fact.IsOutdated).Select(fact => fact.Name);

    /// <summary>The diagnostics that came with the last heartbeat; null if it came from an agent of an earlier release.</summary>
    public static NodeDiagnostics? DiagnosticsOf(ControlPlaneNode node) =>
        node.Status is { Diagnostics: { ReportedAt: not null } diagnostics } status && diagnostics.ReportedAt == status.LastHeartbeat
            ? diagnostics
            : null;
}
