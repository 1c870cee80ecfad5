using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.StaticPods.Nodes;

/// <summary>
/// Which reports of nodes tell nothing but that they are still there. A thousand workers send forty a second, so no controller may look at
/// the cluster for each. Whoever waits for a node to fall silent needs a timer anyway. Pure.
/// </summary>
internal static class RoutineReports
{
    /// <summary>Only a worker's: control-plane nodes are few, and a rollout waits for their next heartbeat.</summary>
    public static bool OfAgent(ControlPlaneNode before, ControlPlaneNode after, DateTimeOffset now) =>
        before is { Spec.Role: NodeRoles.Worker, Status: { } status }
        && after.Status?.LastHeartbeat is { } heartbeat
        && !AgentLiveness.IsSilent(before, now)
        && !AgentLiveness.IsSilent(after, now)
        && AreSame(
            before with
            {
                Metadata = before.Metadata with { ResourceVersion = after.Metadata.ResourceVersion },
                Status = status with { LastHeartbeat = heartbeat },
            },
            after,
            ApiJson.Default.ControlPlaneNode
        );

    /// <summary>What a kubelet changes at rest, times of heartbeats and its list of images, is not read.</summary>
    public static bool OfKubelet(KubeNode before, KubeNode after) =>
        AreSame(
            before with
            {
                Metadata = before.Metadata with { ResourceVersion = after.Metadata.ResourceVersion },
            },
            after,
            ApiJson.Default.KubeNode
        );

    /// <summary>Records compare their lists by reference.</summary>
    private static bool AreSame<T>(T one, T other, JsonTypeInfo<T> json) =>
        JsonSerializer.SerializeToUtf8Bytes(one, json).AsSpan().SequenceEqual(JsonSerializer.SerializeToUtf8Bytes(other, json));
}
