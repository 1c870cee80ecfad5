using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.StaticPods.NodePools;

/// <summary>What a node's kubelet gets beside cpctl's own settings, and who set it. Pure.</summary>
internal static class KubeletOrigins
{
    /// <summary>The origin of what every node has.</summary>
    internal const string Cluster = "ControlPlane";

    /// <param name="cluster">ControlPlane.spec.kubelet.</param>
    /// <param name="node">What was handed out to it from its pool counts, not what the pool has by now.</param>
    public static IReadOnlyList<SettingOrigin> Of(KubeletSpec? cluster, ControlPlaneNodeSpec node)
    {
        var settings = new SortedDictionary<string, SettingOrigin>(StringComparer.Ordinal);
        var pool = PoolOf(node);
        foreach (var (name, value) in Settings(cluster))
            settings[name] = new(name, value, Cluster);
        foreach (var (name, value) in Settings(PoolKubelet.Read(node.PoolKubelet)?.Settings))
            settings[name] = new(name, value, pool);
        return [.. settings.Values];
    }

    /// <summary>The origin of what a node has from a pool.</summary>
    internal static string PoolOf(ControlPlaneNodeSpec node) => node.Pool is null ? "former NodePool" : $"NodePool {node.Pool}";

    private static IEnumerable<(string Name, string Value)> Settings(KubeletSpec? kubelet) =>
        [
            .. Fields(kubelet?.Configuration, ""),
            .. (kubelet?.ExtraArgs ?? new Dictionary<string, string>()).Select(flag => ($"--{FlagName.Normalised(flag.Key)}", flag.Value)),
        ];

    private static IEnumerable<(string Name, string Value)> Fields(JsonObject? fields, string under) =>
        (fields ?? []).SelectMany(field => Values($"{under}{field.Key}", field.Value));

    private static IEnumerable<(string Name, string Value)> Values(string path, JsonNode? node) =>
        node switch
        {
            JsonObject { Count: > 0 } inner => Fields(inner, $"{path}."),
            null => [(path, "(removed)")],
            JsonValue value when value.TryGetValue<string>(out var text) => [(path, text)],
            _ => [(path, node.ToJsonString())],
        };
}

/// <summary>One setting of a kubelet or a machine.</summary>
/// <param name="Name">Of a kubelet, the path of the field in KubeletConfiguration, or the flag with its dashes.</param>
/// <param name="Value">As a person would write it.</param>
/// <param name="From">Which object has it.</param>
public sealed record SettingOrigin(string Name, string Value, string From);
