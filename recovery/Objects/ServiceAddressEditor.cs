using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.Recovery.Objects;

/// <summary>Edits the cluster IPs and node ports in the body of a Service. The API server assigns those that are absent.</summary>
internal static class ServiceAddressEditor
{
    private const string HealthPort = "healthCheckNodePort";

    /// <summary>Removes a Service's addresses, so that a copy takes none of its traffic. A headless Service stays headless.</summary>
    public static void Release(JsonObject service)
    {
        ReleaseIps(service);
        foreach (var field in (string[])[HealthPort, "externalIPs", "loadBalancerIP"])
            ObjectJson.Set(service, ["spec", field], null);
        service.Remove("status");
        foreach (var port in Ports(service))
            port.Remove("nodePort");
    }

    /// <summary>The address or name that the Service's load balancer had; null if it had none.</summary>
    public static string? OfLoadBalancer(JsonObject service) =>
        ObjectJson
            .Items(ObjectJson.At(service, "status", "loadBalancer", "ingress"))
            .Select(one => (string?)(one["ip"] ?? one["hostname"]))
            .FirstOrDefault();

    /// <summary>Removes the address that the API server could not assign.</summary>
    /// <param name="refusal">The API server's message.</param>
    /// <returns>A description of that address; null if the refusal has another cause.</returns>
    public static string? ReleaseTaken(JsonObject service, string refusal)
    {
        if (!Says("allocate") && !Says("not in the valid range"))
            return null;
        if (Says("spec.clusterIP"))
            return ReleaseIps(service) is { } ip ? $"address {ip}" : null;
        var (holder, field) = Says("HealthCheck")
            ? (service["spec"] as JsonObject, HealthPort)
            : (Ports(service).Where((_, index) => Says($"spec.ports[{index}].nodePort")).FirstOrDefault(), "nodePort");
        return holder?[field] is { } port && holder.Remove(field) ? $"node port {port}" : null;

        bool Says(string text) => refusal.Contains(text, StringComparison.OrdinalIgnoreCase);
    }

    /// <summary>Copies the live Service's node ports into the request where it has none, as the API server does in an update.</summary>
    public static void InheritPorts(JsonObject service, JsonObject live)
    {
        if (ObjectJson.At(service, "spec", "type")?.ToString() is not ("NodePort" or "LoadBalancer"))
            return;
        foreach (var port in Ports(service).Where(one => one["nodePort"] is null))
        {
            ObjectJson.Set(
                port,
                ["nodePort"],
                Ports(live).FirstOrDefault(one => (string?)one["name"] == (string?)port["name"])?["nodePort"]
            );
        }
        if (ObjectJson.At(service, "spec", "externalTrafficPolicy")?.ToString() == "Local")
        {
            ObjectJson.Set(
                service,
                ["spec", HealthPort],
                ObjectJson.At(live, "spec", HealthPort) ?? ObjectJson.At(service, "spec", HealthPort)
            );
        }
    }

    private static string? ReleaseIps(JsonObject service)
    {
        if (ObjectJson.At(service, "spec", "clusterIP")?.ToString() is not ({ } ip and not "None"))
            return null;
        ObjectJson.Set(service, ["spec", "clusterIP"], null);
        ObjectJson.Set(service, ["spec", "clusterIPs"], null);
        return ip;
    }

    private static IEnumerable<JsonObject> Ports(JsonObject service) => ObjectJson.Items(ObjectJson.At(service, "spec", "ports"));
}
