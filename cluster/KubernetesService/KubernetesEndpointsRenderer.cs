using System.Net;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.StaticPods.Rendering;
using Cpctl.StaticPods.Versions;

namespace Cpctl.Cluster.KubernetesService;

/// <summary>Renders the Endpoints and EndpointSlice of the Service default/kubernetes, as the API server's own reconciler would.</summary>
internal static class KubernetesEndpointsRenderer
{
    private const string Service = "kubernetes";
    private const string PortName = "https";

    /// <param name="addresses">The addresses of nodes whose API server is ready; at least one.</param>
    /// <param name="version">The Kubernetes version, which selects the EndpointSlice's API version.</param>
    public static IReadOnlyList<JsonObject> For(IReadOnlyCollection<string> addresses, ReleaseVersion version)
    {
        var ordered = addresses.Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal).ToArray();
        return [Endpoints(ordered), Slice(ordered, version)];
    }

    private static JsonObject Endpoints(string[] addresses)
    {
        var metadata = Metadata();

        // cpctl writes the EndpointSlice itself, so the mirroring controller must not create another.
        metadata["labels"] = new JsonObject { ["endpointslice.kubernetes.io/skip-mirror"] = "true" };
        return new JsonObject
        {
            ["apiVersion"] = "v1",
            ["kind"] = "Endpoints",
            ["metadata"] = metadata,
            ["subsets"] = new JsonArray(
                new JsonObject
                {
                    ["addresses"] = new JsonArray([.. addresses.Select(address => new JsonObject { ["ip"] = address })]),
                    ["ports"] = Ports(),
                }
            ),
        };
    }

    private static JsonObject Slice(string[] addresses, ReleaseVersion version)
    {
        var metadata = Metadata();
        metadata["labels"] = new JsonObject { ["kubernetes.io/service-name"] = Service };
        return new JsonObject
        {
            ["apiVersion"] = KubernetesVersionTable.ApiVersionOf(ComponentNames.ApiServer, "EndpointSlice", version),
            ["kind"] = "EndpointSlice",
            ["metadata"] = metadata,
            ["addressType"] = IPAddress.Parse(addresses[0]).AddressFamily == AddressFamily.InterNetworkV6 ? "IPv6" : "IPv4",
            ["endpoints"] = new JsonArray([
                .. addresses.Select(address => new JsonObject
                {
                    ["addresses"] = JsonTree.Strings([address]),
                    ["conditions"] = new JsonObject { ["ready"] = true },
                }),
            ]),
            ["ports"] = Ports(),
        };
    }

    private static JsonObject Metadata() => new() { ["name"] = Service, ["namespace"] = "default" };

    private static JsonArray Ports() =>
        new(
            new JsonObject
            {
                ["name"] = PortName,
                ["port"] = ComponentPorts.ApiServer,
                ["protocol"] = "TCP",
            }
        );
}
