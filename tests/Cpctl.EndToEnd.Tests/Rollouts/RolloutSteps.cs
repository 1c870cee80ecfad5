using System.Text.Json.Nodes;
using Cpctl.DevCluster.Installation;
using Cpctl.DevCluster.Load;
using Cpctl.DevCluster.Nodes;

namespace Cpctl.EndToEnd.Tests.Rollouts;

/// <summary>Steps that the rollout tests share: editing the spec, starting a load, and waiting for revisions.</summary>
internal static class RolloutSteps
{
    /// <summary>The timeout for a rollout: enough to replace every API server twice on a busy machine.</summary>
    public static readonly TimeSpan WaitLimit = TimeSpan.FromMinutes(6);

    /// <summary>A light load: enough to detect an outage, but leaving most of the CPU to the nodes.</summary>
    private static readonly LoadOptions Gentle = new()
    {
        EtcdWritesPerSecond = 20,
        EtcdWriters = 2,
        ApiRequestsPerSecond = 3,
        RequestTimeout = TimeSpan.FromSeconds(20),
    };

    public static ControlPlaneEdit Edit(this SharedCluster cluster) => new(cluster.Nodes[0]);

    public static Task<ClusterLoad> LoadAsync(this SharedCluster cluster) =>
        ClusterLoad.StartAsync(cluster.Nodes, cluster.Endpoint.Split(':')[0], Gentle, Cancellation);

    /// <summary>Starts a load with the given total rate of etcd writes, and a few requests on every route to the API.</summary>
    public static Task<ClusterLoad> LoadAsync(this SharedCluster cluster, int etcdWritesPerSecond) =>
        ClusterLoad.StartAsync(
            cluster.Nodes,
            cluster.Endpoint.Split(':')[0],
            new LoadOptions { EtcdWritesPerSecond = etcdWritesPerSecond, ApiRequestsPerSecond = 2 },
            Cancellation
        );

    /// <summary>The revision that every node runs; waits for a rollout that is still under way.</summary>
    public static async Task<long> SettledAsync(this ControlPlaneEdit edit) =>
        (await edit.WaitForRolloutAsync((await edit.NumbersAsync(Cancellation))[^1] - 1, WaitLimit, Cancellation))[0].Current!.Value;

    /// <summary>Returns the text of the node's kube-apiserver manifests.</summary>
    public static Task<string> ApiServerManifestsAsync(this Node node) =>
        node.BashAsync("cat /etc/kubernetes/manifests/kube-apiserver-r*.yaml");

    /// <summary>Returns the ControlPlane's status condition of the given type, or null.</summary>
    public static async Task<JsonNode?> ConditionAsync(this ControlPlaneEdit edit, string type) =>
        (await edit.ReadAsync(Cancellation))["status"]
            ?["conditions"]?.AsArray()
            .FirstOrDefault(condition => (string?)condition!["type"] == type);

    /// <summary>Waits until the message of a condition contains a text, whatever its status.</summary>
    public static Task MentionsAsync(this ControlPlaneEdit edit, string type, string text) =>
        Eventually.ContainsAsync($"{type} says '{text}'", WaitLimit, text, async () =>
            (string?)(await edit.ConditionAsync(type))?["message"] ?? ""
        );

    /// <summary>Adds a short rollout.verifyTimeout to a patch, so that a bad change fails quickly.</summary>
    public static JsonObject Impatient(JsonObject spec)
    {
        var patch = spec.DeepClone().AsObject();
        patch["rollout"] = new JsonObject { ["verifyTimeout"] = "40s" };
        return patch;
    }

    /// <summary>Adds the removal of the short rollout.verifyTimeout to a patch that corrects a bad change.</summary>
    public static JsonObject Patient(JsonObject spec)
    {
        var patch = spec.DeepClone().AsObject();
        patch["rollout"] = new JsonObject { ["verifyTimeout"] = null };
        return patch;
    }
}
