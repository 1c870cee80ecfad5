using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.Agent.Reporting;

/// <summary>
/// Builds the merge patch for a status. Fields without a value are set to null, because they would otherwise keep the old one.
/// </summary>
internal static class StatusMergePatchBuilder
{
    private static readonly string[] Clearable =
    [
        "currentRevision",
        "lastGoodRevision",
        "failedRevision",
        "failureReason",
        "missingImage",
        "poolKubeletId",
        "failedRegistriesId",
        "registryProblem",
        "virtualIP",
    ];

    /// <summary>The clearable fields of nested objects, which a merge patch also merges field by field.</summary>
    private static readonly (string Part, string[] Names)[] ClearableParts =
    [
        ("diagnostics", ["observedAt"]),
        ("etcd", ["memberId", "clusterId", "epoch", "wantsToJoin", "wantsToLeave", "peerURL", "dbSize", "raftIndex", "receivedBytes"]),
        ("keys", ["kmsEndpoints"]),
        ("kubelet", ["version", "image"]),
        ("machine", ["message", "corrected", "updates"]),
        ("machine.updates", ["id", "kernel", "pending", "packages", "problem", "failure"]),
        ("operator", ["problem"]),
        ("signers", ["generation", "authority", "problem"]),
        ("virtualIP", ["problem"]),
    ];

    public static JsonObject Of(ControlPlaneNodeStatus status)
    {
        var patch = JsonSerializer.SerializeToNode(status, ApiJson.Default.ControlPlaneNodeStatus)!.AsObject();
        Clear(patch, Clearable);

        // Before the first observation, send only the heartbeat and diagnostics, so that the stored revisions are not erased.
        if (status.Diagnostics is { ObservedAt: null })
            patch = new() { ["lastHeartbeat"] = patch["lastHeartbeat"]!.DeepClone(), ["diagnostics"] = patch["diagnostics"]!.DeepClone() };

        // Keep the stored endpoint results until a new agent has probed: the operator treats a worker with none as restored from a backup.
        if (status.Endpoints.Count == 0)
            patch.Remove("endpoints");
        foreach (var (name, names) in ClearableParts)
        {
            if (name.Split('.').Aggregate((JsonNode?)patch, (parent, child) => parent?[child]) is JsonObject part)
                Clear(part, names);
        }

        return new JsonObject { ["status"] = patch };
    }

    /// <summary>Serializes the status without its heartbeat and ever-growing values. A change in it triggers a report at once.</summary>
    public static string SignificantFields(ControlPlaneNodeStatus status) =>
        JsonSerializer.Serialize(
            status with
            {
                LastHeartbeat = null,
                Diagnostics = status.Diagnostics is { } diagnostics
                    ? new NodeDiagnostics
                    {
                        Failures = diagnostics.Failures,
                        Facts = [.. diagnostics.Facts.Select(fact => fact with { ObservedAt = null })],
                    }
                    : null,
                Etcd = status.Etcd is { } etcd ? etcd with { DbSize = null, RaftIndex = null, ReceivedBytes = null } : null,
            },
            ApiJson.Default.ControlPlaneNodeStatus
        );

    private static void Clear(JsonObject node, IEnumerable<string> names)
    {
        foreach (var name in names.Where(name => !node.ContainsKey(name)))
            node[name] = null;
    }
}
