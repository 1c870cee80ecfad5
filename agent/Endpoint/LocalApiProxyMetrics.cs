using System.Diagnostics.Metrics;
using Cpctl.KubeClient.Metrics;

namespace Cpctl.Agent.Endpoint;

/// <summary>Metrics about the API servers behind the node's local endpoint.</summary>
public static class LocalApiProxyMetrics
{
    private static readonly MetricDefinition Ready = new(
        "cpctl_local_endpoint_server_ready",
        MetricKind.Gauge,
        "1 if the node's local endpoint leads new connections to this API server.",
        "server"
    );

    private static readonly MetricDefinition Connections = new(
        "cpctl_local_endpoint_connections",
        MetricKind.Gauge,
        "Connections through the node's local endpoint to this API server.",
        "server"
    );

    /// <summary>All definitions, for the generated metrics reference.</summary>
    public static IReadOnlyList<MetricDefinition> All { get; } = [Ready, Connections];

    internal static void Observe(Meter meter, LocalApiProxy endpoint)
    {
        Ready.Observe(meter, () => endpoint.Servers.Select(known => Ready.Of(known.IsInRotation ? 1 : 0, known.Server.Authority)));
        Connections.Observe(meter, () => endpoint.Servers.Select(known => Connections.Of(known.Connections, known.Server.Authority)));
    }
}
