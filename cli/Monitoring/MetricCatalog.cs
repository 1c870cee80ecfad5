using Cpctl.Agent.Archiving;
using Cpctl.Agent.Endpoint;
using Cpctl.Agent.Reporting;
using Cpctl.Agent.VirtualIP;
using Cpctl.Cluster.Monitoring;
using Cpctl.Etcd.Membership;
using Cpctl.KubeClient.Metrics;
using Cpctl.Updates.Automatic;

namespace Cpctl.Cli.Monitoring;

/// <summary>Lists the metrics that the agent and the operator serve, grouped by process.</summary>
internal static class MetricCatalog
{
    public static IReadOnlyList<MetricDefinition> Agent { get; } =
    [
        .. ProcessMetrics.All,
        .. ControllerRuntimeMetrics.All,
        .. AgentMetrics.All,
        OperatorWatch.Age,
        ArchivePruner.Removed,
        ArchivePruner.Bytes,
        .. LocalApiProxyMetrics.All,
        VirtualIPController.Held,
        .. AgentStepMetrics.All,
        .. EtcdMetrics.All,
    ];

    public static IReadOnlyList<MetricDefinition> Operator { get; } =
    [.. ProcessMetrics.All, .. ControllerRuntimeMetrics.All, .. ClusterMetrics.All, .. RolloutMetrics.All, .. UpdateMetrics.All];
}
