using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.Machines.Pools;

/// <summary>Lists a node's kubelet settings beyond cpctl's defaults, each with the object that set it. Pure.</summary>
internal static class KubeletSettingOrigins
{
    /// <summary>The origin that is shown for kubelet settings from the ControlPlane's spec.</summary>
    internal const string Cluster = "ControlPlane";

    /// <param name="cluster">ControlPlane.spec.kubelet.</param>
    /// <param name="node">The node's spec. Its copy of the pool's settings is listed, even if the pool has changed since.</param>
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

    /// <summary>The origin of the settings that a node has from a pool.</summary>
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

/// <summary>One setting of a kubelet or a machine, with its value and the object that set it.</summary>
/// <param name="Name">For a kubelet setting, the path of the field in KubeletConfiguration, or the flag with its dashes.</param>
/// <param name="Value">The value as a user would write it.</param>
/// <param name="From">The object that sets it.</param>
public sealed record SettingOrigin(string Name, string Value, string From);
