using Cpctl.Api.Contract.Resources;

namespace Cpctl.StaticPods.NodeObjects;

/// <summary>Decides when a node's agent counts as silent, for rollouts, conditions, backups and commands alike. Pure.</summary>
public static class AgentLiveness
{
    /// <summary>
    /// The age of the last heartbeat at which an agent counts as silent. It spans three heartbeats, because one can be lost when the
    /// agent's API server is replaced.
    /// </summary>
    public static readonly TimeSpan Limit = TimeSpan.FromSeconds(100);

    /// <summary>Whether the node's last heartbeat is too old, or it has never sent one.</summary>
    /// <param name="node">Its heartbeat must use the same clock as <paramref name="now"/>, as <c>NodeClocks</c> ensures.</param>
    public static bool IsSilent(ControlPlaneNode node, DateTimeOffset now) =>
        node.Status?.LastHeartbeat is not { } heartbeat || now - heartbeat >= Limit;
}
