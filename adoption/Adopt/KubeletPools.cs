using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Adoption.Access;
using Cpctl.Adoption.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.Kubeadm;
using Cpctl.KubeClient;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.Adoption.Adopt;

/// <summary>Splits the settings that the kubelets report into those that all nodes share and those that go into NodePools.</summary>
internal static class KubeletPools
{
    private const int Parallel = 20;

    /// <summary>The kubelet fields that may differ between nodes and need no NodePool: each agent sets them for its machine.</summary>
    private static readonly string[] OfAgent = ["containerRuntimeEndpoint", "staticPodPath", "tlsCertFile", "tlsPrivateKeyFile"];

    /// <summary>Derives a NodePool's name from its settings, so nodes with equal settings share a pool, even if adopted later.</summary>
    /// <param name="settings">The output of <see cref="PoolKubelet.Write"/>; null for no pool.</param>
    public static string? NameOf(string? settings) => PoolKubelet.IdOf(settings) is { } id ? $"adopted-{id[..6]}" : null;

    /// <summary>Reads the nodes' /configz. The result lacks the kubelets that do not answer.</summary>
    public static async Task<IReadOnlyDictionary<NodeTaskTarget, JsonObject>> ReadAsync(
        ClusterAdminAccess cluster,
        IEnumerable<NodeTaskTarget> nodes,
        CancellationToken cancellationToken
    )
    {
        Dictionary<NodeTaskTarget, JsonObject> running = [];
        foreach (var batch in nodes.Chunk(Parallel))
        {
            foreach (var (node, fields) in batch.Zip(await Task.WhenAll(batch.Select(AskAsync))))
            {
                if (fields is not null)
                    running[node] = fields;
            }
        }

        return running;

        async Task<JsonObject?> AskAsync(NodeTaskTarget node)
        {
            try
            {
                var text = await cluster.Api.GetRawAsync($"/api/v1/nodes/{node.Name}/proxy/configz", cancellationToken);
                return KubeletSettings.AsKept(StrictJson.Parse(text)?["kubeletconfig"] as JsonObject);
            }
            catch (Exception e) when (e is KubernetesApiException or KubernetesTransportException or JsonException)
            {
                return null;
            }
        }
    }

    /// <summary>
    /// Removes the kubelet's flags from a spec, so that each node keeps its own in its pool: /configz does not tell whether the other nodes
    /// have them. The cloud provider stays, because nodes that join later need it too.
    /// </summary>
    /// <returns>The names of the removed flags.</returns>
    public static IReadOnlyList<string> TakeFlags(JsonObject spec)
    {
        if (spec["kubelet"] is not JsonObject kubelet || kubelet["extraArgs"] is not JsonObject flags)
            return [];

        List<string> taken = [.. flags.Select(flag => flag.Key).Where(name => name != "cloud-provider")];
        foreach (var name in taken)
            flags.Remove(name);
        if (flags.Count == 0)
            kubelet.Remove("extraArgs");
        return taken;
    }

    /// <summary>
    /// Removes from spec.kubelet the fields that differ between nodes, because a NodePool can add fields but not remove them. Groups the
    /// nodes by their values of these fields. Pure.
    /// </summary>
    public static (JsonObject Shared, IReadOnlyList<KubeletSettingsNodeGroup> Groups) Split(
        JsonObject spec,
        IReadOnlyDictionary<NodeTaskTarget, JsonObject> running
    )
    {
        var differing = running
            .Values.SelectMany(fields => fields)
            .GroupBy(field => field.Key, field => field.Value, StringComparer.Ordinal)
            .Where(values =>
                values.Count() < running.Count
                || values.Any(value => KubeletSettings.IsOfOneNode(values.Key, value) || !JsonNode.DeepEquals(value, values.First()))
            )
            .Select(values => values.Key)
            .Except(OfAgent, StringComparer.Ordinal)
            .ToHashSet(StringComparer.Ordinal);
        var shared = spec.DeepClone().AsObject();
        foreach (var name in differing)
            (shared["kubelet"] as JsonObject)?.Remove(name);

        var groups =
            from node in running
            let own = new JsonObject(
                from field in AdoptedKubeletOverrides.WithPlaceholders(node.Value, node.Key)
                where differing.Contains(field.Key)
                select KeyValuePair.Create(field.Key, field.Value?.DeepClone())
            )
            where own.Count > 0
            group (node.Key.Name, Settings: own) by own.ToJsonString() into same
            select new KubeletSettingsNodeGroup([.. same.Select(one => one.Name)], same.First().Settings);
        return (shared, [.. groups]);
    }
}
