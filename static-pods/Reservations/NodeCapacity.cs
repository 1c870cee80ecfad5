using System.Text.Json.Nodes;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Access;
using Cpctl.KubeClient.Http;
using Cpctl.NodeLocal;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cpctl.StaticPods.Reservations;

/// <summary>
/// The resources that a node has left. The kubelet treats every static pod as critical and evicts other pods to admit it
/// (pkg/kubelet/preemption), so cpctl checks the free resources before it adds a static pod.
/// </summary>
/// <param name="Capacity">The machine's total resources.</param>
/// <param name="Free">The allocatable resources that no pod requests.</param>
public sealed record NodeCapacity(ResourceAmounts Capacity, ResourceAmounts Free)
{
    private static readonly KubernetesClientOptions Quick = new()
    {
        ConnectTimeout = TimeSpan.FromSeconds(2),
        RequestTimeout = TimeSpan.FromSeconds(5),
    };

    /// <summary>
    /// Reads a node's free resources from the API with the kubelet's kubeconfig, which may list only this node's pods. If that fails, a
    /// control-plane node uses the operator's kubeconfig, so that it can still apply the fix for an API server that rejects kubelets.
    /// </summary>
    /// <param name="isIgnored">Selects static pods, by the name in their manifest, that the caller counts itself.</param>
    /// <returns>Null if the node is not registered, and therefore has no pods to lose.</returns>
    /// <exception cref="IOException">The API does not answer, or refuses.</exception>
    public static async Task<NodeCapacity?> ReadAsync(
        NodePaths paths,
        string node,
        Func<string, bool> isIgnored,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        Exception? first = null;
        foreach (var kubeconfig in new[] { paths.KubeletKubeconfig, paths.OperatorKubeconfig }.Where(File.Exists))
        {
            try
            {
                var access = ClusterConnectionConfig.FromKubeconfig(kubeconfig);
                Uri[] endpoints = [new($"https://127.0.0.1:{ComponentPorts.LocalEndpoint}"), .. access.Endpoints];
                using var client = new KubernetesClient(access.WithEndpoints(endpoints), time, NullLogger.Instance, Quick);
                return await ReadAsync(client, node, isIgnored, cancellationToken);
            }
            catch (Exception e) when (e is KubernetesApiException or KubernetesTransportException or CpctlException)
            {
                first ??= e;
            }
        }

        throw new IOException(first?.Message ?? $"{paths.KubeletKubeconfig} is missing", first);
    }

    /// <summary>Computes the free resources from a Node and its pods; null if the Node has no status.allocatable yet.</summary>
    internal static NodeCapacity? Of(JsonNode node, JsonNode pods, Func<string, bool> isIgnored)
    {
        if (node["status"]?["allocatable"] is not { } allocatable)
            return null;

        var suffix = $"-{node["metadata"]?["name"]}";
        var free = (pods["items"] as JsonArray ?? [])
            .Where(pod => pod?["status"]?["phase"]?.ToString() is not ("Succeeded" or "Failed") && !IsIgnored(pod?["metadata"]))
            .Aggregate(ResourceAmounts.Of(allocatable), (left, pod) => left.Minus(ResourceAmounts.OfPod(pod)));
        return new(ResourceAmounts.Of(node["status"]!["capacity"]), free);

        bool IsIgnored(JsonNode? metadata) =>
            metadata?["annotations"]?["kubernetes.io/config.mirror"] is not null
            && metadata["name"]?.ToString() is { } name
            && name.EndsWith(suffix, StringComparison.Ordinal)
            && isIgnored(name[..^suffix.Length]);
    }

    /// <summary>Reads a node's free resources with the given client; null if the node is not registered.</summary>
    public static async Task<NodeCapacity?> ReadAsync(
        IKubernetesClient client,
        string node,
        Func<string, bool> isIgnored,
        CancellationToken cancellationToken
    )
    {
        try
        {
            var own = await client.GetRawAsync($"/api/v1/nodes/{node}", cancellationToken);

            // Read from the API server's cache, which is indexed by node; etcd would return every pod of the cluster.
            var pods = await client.GetRawAsync($"/api/v1/pods?fieldSelector=spec.nodeName%3D{node}&resourceVersion=0", cancellationToken);
            return Of(StrictJson.Parse(own)!, StrictJson.Parse(pods)!, isIgnored);
        }
        catch (KubernetesApiException e) when (e.IsNotFound)
        {
            return null;
        }
    }
}
