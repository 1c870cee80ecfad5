using Cpctl.Api.Kubernetes.Metrics;
using Cpctl.Etcd.Membership;
using Cpctl.StaticPods.Agent.Endpoint;
using Cpctl.StaticPods.Agent.Reporting;
using Cpctl.StaticPods.Agent.State;
using Cpctl.StaticPods.Agent.VirtualIP;
using Cpctl.StaticPods.Updates;

namespace Cpctl.StaticPods.Monitoring;

/// <summary>All metrics of this feature and its dependencies, grouped by the process that serves them.</summary>
public static class MetricReference
{
    public static IReadOnlyList<MetricDefinition> Agent { get; } =
    [
        .. ProcessMetrics.All,
        .. RuntimeMetrics.All,
        .. AgentMetrics.All,
        OperatorWatch.Age,
        ArchiveKeeper.Removed,
        ArchiveKeeper.Bytes,
        .. EndpointMetrics.All,
        AddressHolder.Held,
        .. WorkMetrics.All,
        .. EtcdMetrics.All,
    ];

    public static IReadOnlyList<MetricDefinition> Operator { get; } =
    [.. ProcessMetrics.All, .. RuntimeMetrics.All, .. ClusterMetrics.All, .. RolloutMetrics.All, .. UpdateMetrics.All];
}
