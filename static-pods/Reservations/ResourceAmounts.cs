using System.Globalization;
using System.Runtime.InteropServices;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Configuration;

namespace Cpctl.StaticPods.Reservations;

/// <summary>Quantities of CPU, memory and pods: the three resources by which the kubelet admits cpctl's pods.</summary>
/// <param name="Cpu">In thousandths of a core.</param>
/// <param name="Memory">In bytes.</param>
[StructLayout(LayoutKind.Auto)]
public readonly record struct ResourceAmounts(long Cpu, long Memory, long Pods)
{
    private const double Mebibyte = 1 << 20;

    /// <summary>The factors of the suffixes n, u, m, none, k, M, G, T, P and E.</summary>
    private static readonly decimal[] DecimalFactors = [1e-9m, 1e-6m, 1e-3m, 1m, 1e3m, 1e6m, 1e9m, 1e12m, 1e15m, 1e18m];

    public static ResourceAmounts OnePod => new(0, 0, 1);

    /// <summary>Reads a resource list, such as a container's requests or a Node's allocatable resources.</summary>
    public static ResourceAmounts Of(JsonNode? list) =>
        list is JsonObject resources
            ? new(Parse(resources["cpu"]?.ToString(), 1000), Parse(resources["memory"]?.ToString()), Parse(resources["pods"]?.ToString()))
            : default;

    /// <summary>What a pod requests, by the rules of k8s.io/component-helpers/resource.</summary>
    public static ResourceAmounts OfPod(JsonNode? pod)
    {
        var spec = pod?["spec"];
        ResourceAmounts sidecars = default;
        ResourceAmounts starting = default;
        foreach (var container in spec?["initContainers"] as JsonArray ?? [])
        {
            starting = starting.Max(sidecars.Plus(Requests(container)));
            if (container?["restartPolicy"]?.ToString() == "Always")
                sidecars = sidecars.Plus(Requests(container));
        }

        var running = (spec?["containers"] as JsonArray ?? []).Aggregate(sidecars, (sum, container) => sum.Plus(Requests(container)));
        return running.Max(starting).Max(Requests(spec)).Plus(Of(spec?["overhead"])).Plus(OnePod);
    }

    /// <summary>The resource requests of a static pod manifest; zero if it is malformed, because the kubelet then ignores it.</summary>
    public static ResourceAmounts OfManifest(string text)
    {
        try
        {
            return PureCalls.Current.Call(text, static manifest => OfPod(Yaml.Read(manifest)));
        }
        catch (Exception e) when (e is YamlFormatException or InvalidOperationException)
        {
            return default;
        }
    }

    /// <summary>Parses a Kubernetes quantity, multiplies it by <paramref name="scale"/> and rounds up; 0 if it is malformed.</summary>
    internal static long Parse(string? quantity, int scale = 1)
    {
        var (digits, factor) = quantity switch
        {
            null => ("0", 1m),
            [.. var rest, var unit, 'i'] when "KMGTPE".IndexOf(unit, StringComparison.Ordinal) is >= 0 and var index => (
                rest,
                1L << (10 * (index + 1))
            ),
            [.. var rest, var unit] when "num kMGTPE".IndexOf(unit, StringComparison.Ordinal) is >= 0 and var index => (
                rest,
                DecimalFactors[index]
            ),
            _ => (quantity, 1m),
        };

        // Quantities are capped at a limit that no machine reaches, so that sums can't overflow.
        const long Limit = long.MaxValue >> 12;
        return !decimal.TryParse(digits, NumberStyles.Float, CultureInfo.InvariantCulture, out var number) || number < 0 ? 0
            : (double)number * (double)factor * scale >= Limit ? Limit
            : (long)Math.Ceiling(number * factor * scale);
    }

    public ResourceAmounts Plus(ResourceAmounts other) => new(Cpu + other.Cpu, Memory + other.Memory, Pods + other.Pods);

    public ResourceAmounts Minus(ResourceAmounts other) => new(Cpu - other.Cpu, Memory - other.Memory, Pods - other.Pods);

    public ResourceAmounts Max(ResourceAmounts other) =>
        new(Math.Max(Cpu, other.Cpu), Math.Max(Memory, other.Memory), Math.Max(Pods, other.Pods));

    /// <summary>Describes by how much these amounts exceed <paramref name="available"/>; null if they fit.</summary>
    public string? Beyond(ResourceAmounts available)
    {
        var lack = Minus(available);
        List<string> parts = [];
        if (lack.Cpu > 0)
            parts.Add($"{lack.Cpu}m of CPU");
        if (lack.Memory > 0)
            parts.Add($"{Math.Ceiling(lack.Memory / Mebibyte)}Mi of memory");
        if (lack.Pods > 0)
            parts.Add($"room for {lack.Pods} more {(lack.Pods == 1 ? "pod" : "pods")}");
        return parts.Count == 0 ? null : string.Join(" and ", parts);
    }

    private static ResourceAmounts Requests(JsonNode? owner) => Of(owner?["resources"]?["requests"]);
}
