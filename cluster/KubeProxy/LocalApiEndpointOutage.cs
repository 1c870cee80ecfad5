using Cpctl.Api.Contract.Resources;
using Cpctl.StaticPods.Caches;
using Cpctl.StaticPods.NodeObjects;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.Cluster.KubeProxy;

/// <summary>
/// How long a node's agent has reported that its local endpoint (the loopback API proxy) is down. All nodes share kube-proxy's
/// configuration, and a change restarts it everywhere, so one node's brief outage, such as an agent restart, must not change it. Pure.
/// </summary>
/// <param name="Since">The time of the first such report.</param>
/// <param name="Last">The time of the latest such report, on the same clock.</param>
internal sealed record LocalApiEndpointOutage(DateTimeOffset Since, DateTimeOffset Last)
{
    /// <summary>How long a node may lack its local endpoint before kube-proxy stops using it. Replacing an agent takes less.</summary>
    public static readonly TimeSpan Limit = TimeSpan.FromMinutes(3);

    /// <param name="before">The node's outage so far; null if its local endpoint was working.</param>
    /// <param name="node">The node, with its heartbeat converted to this process's clock by <see cref="NodeClocks"/>.</param>
    /// <returns>The updated outage; null if the node's local endpoint works, or the node is leaving, or has never reported.</returns>
    public static LocalApiEndpointOutage? Next(LocalApiEndpointOutage? before, ControlPlaneNode node) =>
        !AgentCapabilities.LacksLocalEndpoint(node) || node.Status?.LastHeartbeat is not { } heartbeat ? null
        : before is null || heartbeat - before.Last >= AgentLiveness.Limit ? new(heartbeat, heartbeat)
        : before with { Last = heartbeat };

    /// <summary>Whether kube-proxy should reach the API through each node's local endpoint.</summary>
    /// <param name="isUsed">Whether the running kube-proxy already does.</param>
    /// <param name="lost">The outages of all nodes whose local endpoint is down.</param>
    public static bool AllowsUse(bool isUsed, IEnumerable<LocalApiEndpointOutage> lost) =>
        lost.All(node => isUsed && node.Last - node.Since < Limit);
}
