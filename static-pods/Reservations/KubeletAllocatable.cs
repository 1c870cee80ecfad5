using System.Globalization;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Configuration;

namespace Cpctl.StaticPods.Reservations;

/// <summary>
/// Computes what a kubelet's settings leave for pods. A restarted kubelet repeats pod admission, and kills pods that no longer fit. Source:
/// GetNodeAllocatableReservation in pkg/kubelet/cm. Pure.
/// </summary>
public static class KubeletAllocatable
{
    private const string Threshold = "memory.available";

    /// <param name="configuration">The text of config.yaml.</param>
    /// <param name="environment">The text of cpctl.env, whose flags take precedence.</param>
    /// <exception cref="YamlFormatException">The configuration is malformed.</exception>
    public static ResourceAmounts Allocatable(ResourceAmounts capacity, string configuration, string environment)
    {
        var fields = Yaml.Read(configuration) as JsonObject ?? [];
        var flags = environment
            .Split([' ', '"', '\n'])
            .Select(word => word.Split('=', 2))
            .ToLookup(flag => flag[0], StringComparer.Ordinal);

        var reserved = ResourceAmounts
            .Of(Map("kube-reserved", "kubeReserved"))
            .Plus(ResourceAmounts.Of(Map("system-reserved", "systemReserved")));
        if (Text("reserved-cpus", "reservedSystemCPUs") is { Length: > 0 } cpus)
            reserved = reserved with { Cpu = 1000 * cpus.Split(',').Sum(Count) };

        var threshold = Map("eviction-hard", "evictionHard") is { } given ? given[Threshold]?.ToString() : "100Mi";
        var memory = threshold is [.. var percent, '%']
            ? capacity.Memory / 100_000 * ResourceAmounts.Parse(percent, 1000)
            : ResourceAmounts.Parse(threshold);

        var pods = ResourceAmounts.Parse(Text("max-pods", "maxPods")) is > 0 and var most ? most : 110;
        if (ResourceAmounts.Parse(Text("pods-per-core", "podsPerCore")) is > 0 and var perCore)
            pods = Math.Min(pods, perCore * capacity.Cpu / 1000);
        return new(capacity.Cpu - reserved.Cpu, capacity.Memory - reserved.Memory - memory, pods);

        string? Flag(string name) => flags[$"--{name}"].LastOrDefault() is [_, var value] ? value : null;

        string? Text(string flag, string field) => Flag(flag) ?? fields[field]?.ToString();

        JsonObject? Map(string flag, string field) => Flag(flag) is { } pairs ? Pairs(pairs) : fields[field] as JsonObject;
    }

    /// <summary>Reads a flag such as cpu=100m,memory=1Gi or memory.available&lt;5%.</summary>
    private static JsonObject Pairs(string text)
    {
        var map = new JsonObject();
        foreach (var pair in text.Split(',').Select(pair => pair.Split(['=', '<'])).Where(pair => pair.Length == 2))
            map[pair[0]] = pair[1];
        return map;
    }

    /// <summary>The number of processors in one part of a list such as 0-3,8.</summary>
    private static long Count(string range) =>
        range.Split('-') is [var from, var to]
        && long.TryParse(from, CultureInfo.InvariantCulture, out var first)
        && long.TryParse(to, CultureInfo.InvariantCulture, out var last)
            ? last - first + 1
            : 1;
}
