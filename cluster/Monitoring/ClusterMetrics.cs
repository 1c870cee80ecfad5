using System.Diagnostics.Metrics;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient.Metrics;
using Cpctl.KubeClient.Runtime;
using Cpctl.StaticPods.Caches;
using Cpctl.StaticPods.NodeObjects;
using Cpctl.StaticPods.RevisionStorage;

namespace Cpctl.Cluster.Monitoring;

/// <summary>Metrics of the control plane. Only the leading operator serves them, because a standby's data may be stale.</summary>
public sealed class ClusterMetrics
{
    private static readonly MetricDefinition Latest = new("cpctl_latest_revision", MetricKind.Gauge, "Number of the newest revision.");

    private static readonly MetricDefinition Retained = new("cpctl_revisions", MetricKind.Gauge, "Number of stored revisions.");

    private static readonly MetricDefinition Nodes = new("cpctl_nodes", MetricKind.Gauge, "Number of ControlPlaneNodes, by role.", "role");

    private static readonly MetricDefinition Target = new(
        "cpctl_node_target_revision",
        MetricKind.Gauge,
        "Target revision of the node.",
        "node"
    );

    private static readonly MetricDefinition Current = new(
        "cpctl_node_current_revision",
        MetricKind.Gauge,
        "Revision that the node runs and has committed; 0 before its first.",
        "node"
    );

    private static readonly MetricDefinition LastGood = new(
        "cpctl_node_last_good_revision",
        MetricKind.Gauge,
        "Revision to which the node would fall back; 0 before its first.",
        "node"
    );

    private static readonly MetricDefinition Failed = new(
        "cpctl_node_failed_revision",
        MetricKind.Gauge,
        "Revision that failed on the node; 0 if none.",
        "node"
    );

    private static readonly MetricDefinition Heartbeat = new(
        "cpctl_node_last_heartbeat_timestamp_seconds",
        MetricKind.Gauge,
        "When the node's agent last reported; 0 for never.",
        "node"
    );

    private static readonly MetricDefinition ClockOffset = new(
        "cpctl_node_clock_offset_seconds",
        MetricKind.Gauge,
        "How far the node's clock is ahead of the leading operator's clock, negative if behind; 0 if the difference is less than a minute.",
        "node"
    );

    private static readonly MetricDefinition Expiry = new(
        "cpctl_node_certificate_expiry_timestamp_seconds",
        MetricKind.Gauge,
        "When the first certificate of the node expires.",
        "node"
    );

    private static readonly MetricDefinition Unreachable = new(
        "cpctl_endpoint_unreachable_nodes",
        MetricKind.Gauge,
        "Number of nodes, workers too, whose last report says that they can't reach the API at the cluster's endpoint."
    );

    private static readonly MetricDefinition EtcdQuota = new(
        "cpctl_etcd_quota_bytes",
        MetricKind.Gauge,
        "Maximum size of etcd's database from the spec; above it, etcd rejects writes."
    );

    private static readonly MetricDefinition EtcdFull = new(
        "cpctl_etcd_quota_forecast_timestamp_seconds",
        MetricKind.Gauge,
        "When etcd's database reaches its quota; absent unless that is within a day."
    );

    private static readonly MetricDefinition ConditionMetric = new(
        "cpctl_controlplane_condition",
        MetricKind.Gauge,
        "1 for the current status and reason of the ControlPlane's condition.",
        "condition",
        "status",
        "reason"
    );

    private readonly Informer<ControlPlaneNode> _nodes;
    private readonly Func<bool> _leads;

    public ClusterMetrics(
        Meter meter,
        Informer<ControlPlane> controlPlanes,
        Informer<ControlPlaneNode> nodes,
        NodeClocks clocks,
        RevisionStore revisions,
        Func<bool> leads
    )
    {
        _nodes = nodes;
        _leads = leads;
        Latest.Observe(meter, () => leads() && revisions.Numbers() is [.., var last] ? last : null);
        Retained.Observe(meter, () => leads() ? revisions.Numbers().Count : null);
        Nodes.Observe(meter, () =>
            leads() ? nodes.List().GroupBy(node => node.Spec.Role).Select(role => Nodes.Of(role.Count(), role.Key)) : []
        );
        EachNode(meter, Target, node => node.Spec.TargetRevision);
        EachNode(meter, Current, node => node.Status?.CurrentRevision ?? 0);
        EachNode(meter, LastGood, node => node.Status?.LastGoodRevision ?? 0);
        EachNode(meter, Failed, node => node.Status?.FailedRevision ?? 0);
        EachNode(meter, Heartbeat, node => node.Status?.LastHeartbeat?.ToUnixTimeSeconds() ?? 0);
        EachNode(meter, ClockOffset, node => clocks.OffsetOf(node.Metadata.Name!)?.TotalSeconds ?? 0);
        EachNode(meter, Expiry, node => node.Status?.Certificates.Min(certificate => (long?)certificate.NotAfter.ToUnixTimeSeconds()));
        Unreachable.Observe(meter, () =>
            leads() && controlPlanes.List() is [var one, ..] && one.Endpoint is { } endpoint
                ? nodes.List().Count(node => ApiReachabilityReports.Of(node, endpoint)?.Problem is not null)
                : null
        );
        EtcdQuota.Observe(meter, () => leads() && controlPlanes.List() is [var one, ..] ? one.Spec.Etcd.QuotaBackendBytes : null);
        EtcdFull.Observe(meter, () =>
            leads() && controlPlanes.List() is [var one, ..] ? one.Status?.Etcd?.Growth?.FullAt?.ToUnixTimeSeconds() : null
        );
        ConditionMetric.Observe(meter, () =>
            from controlPlane in leads() ? controlPlanes.List() : []
            from condition in controlPlane.Status?.Conditions ?? []
            select ConditionMetric.Of(1, condition.Type, condition.Status, condition.Reason ?? "")
        );
    }

    /// <summary>All metric definitions of this class, for the generated metrics reference.</summary>
    public static IReadOnlyList<MetricDefinition> All { get; } =
    [
        Latest,
        Retained,
        Nodes,
        Target,
        Current,
        LastGood,
        Failed,
        Heartbeat,
        ClockOffset,
        Expiry,
        Unreachable,
        EtcdQuota,
        EtcdFull,
        ConditionMetric,
    ];

    /// <summary>
    /// Registers a metric with one value per control-plane node. Workers have no revisions, and there may be thousands of them.
    /// </summary>
    private void EachNode(Meter meter, MetricDefinition metric, Func<ControlPlaneNode, double?> value) =>
        metric.Observe(meter, () =>
            from node in _leads() ? _nodes.List() : []
            where node.Spec.Role == NodeRoles.ControlPlane
            let current = value(node)
            where current is not null
            select metric.Of(current.Value, node.Metadata.Name!)
        );
}
