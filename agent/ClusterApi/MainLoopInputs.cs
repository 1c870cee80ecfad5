using System.Text.Json;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.Agent.ClusterApi;

/// <summary>
/// Serializes the fields whose change wakes the main loop; it sees the others at its next poll. Reports of progress are left out, or each
/// agent's report would make all agents observe their nodes again.
/// </summary>
internal static class MainLoopInputs
{
    public static string Of(ControlPlaneNode node) =>
        JsonSerializer.Serialize(
            node with
            {
                Metadata = node.Metadata with { ResourceVersion = null },
                Status = null,
            },
            ApiJson.Default.ControlPlaneNode
        );

    public static string Of(ControlPlane cluster) =>
        JsonSerializer.Serialize(
            cluster with
            {
                Metadata = cluster.Metadata with { ResourceVersion = null },
                Status = new()
                {
                    Etcd = cluster.Status?.Etcd is { } etcd ? etcd with { Latency = null, Growth = null } : null,
                    Keys = cluster.Status?.Keys,
                    Gate = cluster.Status?.Gate,
                    ProvenGeneration = cluster.Status?.ProvenGeneration,
                    Rollouts = cluster.Status?.Rollouts,
                },
            },
            ApiJson.Default.ControlPlane
        );
}
