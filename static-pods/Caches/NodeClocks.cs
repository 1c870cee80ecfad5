using System.Collections.Concurrent;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Runtime;
using Cpctl.StaticPods.NodeObjects;

namespace Cpctl.StaticPods.Caches;

/// <summary>Converts nodes' heartbeats to this process's clock as they arrive, and tracks each node's clock offset.</summary>
public sealed class NodeClocks(TimeProvider time)
{
    private readonly ConcurrentDictionary<string, NodeHeartbeat> _heard = new(StringComparer.Ordinal);

    /// <summary>
    /// Lists the ControlPlaneNodes directly from the API server. Their heartbeats are taken from the cache, which has converted the
    /// timestamps to this process's clock. A node's own clock may be wrong by hours.
    /// </summary>
    public static async Task<IReadOnlyList<ControlPlaneNode>> ListNodesAsync(
        IKubernetesClient client,
        Informer<ControlPlaneNode> cache,
        CancellationToken cancellationToken
    ) =>
        [
            .. (await client.ListAllAsync(ResourceTypes.ControlPlaneNodes, null, null, cancellationToken)).Select(node =>
                node.Status is { } status && cache.Get(null, node.Metadata.Name!)?.Status is { } cached
                    ? node with
                    {
                        Status = status with { LastHeartbeat = cached.LastHeartbeat, Diagnostics = cached.Diagnostics },
                    }
                    : node
            ),
        ];

    /// <summary>Returns the node with its heartbeat's timestamp converted to this process's clock.</summary>
    public ControlPlaneNode Receive(ControlPlaneNode node)
    {
        if (node.Status is not { LastHeartbeat: { } told } status)
            return node;
        var name = node.Metadata.Name!;
        var heartbeat = NodeHeartbeat.Next(_heard.TryGetValue(name, out var before) ? before : null, told, time.GetUtcNow());
        _heard[name] = heartbeat;
        var diagnostics = AgentLiveness.DiagnosticsOf(node) is { } sent
            ? sent with
            {
                ReportedAt = heartbeat.ReceivedAt,
                ObservedAt = sent.ObservedAt + (heartbeat.ReceivedAt - told),
            }
            : null;
        return node with { Status = status with { LastHeartbeat = heartbeat.ReceivedAt, Diagnostics = diagnostics } };
    }

    /// <summary>
    /// How far a node's clock is ahead of this process's, negative when behind; null while they agree to within a minute, and before it is
    /// known.
    /// </summary>
    public TimeSpan? OffsetOf(string node) => _heard.TryGetValue(node, out var heartbeat) ? heartbeat.Offset : null;

    /// <summary>Drops the entry of a deleted node, so that the map does not grow as machines with new names come and go.</summary>
    internal void ForgetDeleted(InformerChange<ControlPlaneNode> change)
    {
        if (change.Type == WatchEventType.Deleted)
            _heard.TryRemove(change.Object.Metadata.Name!, out _);
    }
}
