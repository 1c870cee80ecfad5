using System.Text.Json.Serialization;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.Cluster.Status;

/// <summary>What <c>cpctl status</c> shows; also its JSON and YAML form, which scripts depend on.</summary>
public sealed record StatusReport
{
    public required StatusSource Source { get; init; }

    public required ClusterHealthState Health { get; init; }

    /// <summary>Why the cluster is not healthy, one sentence each.</summary>
    public required IReadOnlyList<string> Problems { get; init; }

    /// <summary>Warnings about risks while nothing is broken, one sentence each. They do not affect <see cref="Health"/>.</summary>
    public IReadOnlyList<string> Notices { get; init; } = [];

    public ClusterSummary? Cluster { get; init; }

    /// <summary>When the leading operator last renewed the status, by its own clock.</summary>
    public DateTimeOffset? RenewedAt { get; init; }

    /// <summary>The node of the operator that last renewed the status.</summary>
    public string? RenewedBy { get; init; }

    public IReadOnlyList<Condition> Conditions { get; init; } = [];

    public required IReadOnlyList<NodeSummary> Nodes { get; init; }

    public EtcdClusterStatus? Etcd { get; init; }

    /// <summary>
    /// The operation that may disrupt a control-plane node now, and those that wait for their turn; null if there are none.
    /// </summary>
    public DisruptionGateStatus? Gate { get; init; }

    public DateTimeOffset? SoonestCertificateExpiry { get; init; }

    /// <summary>The CA rotation that is in progress; null if there is none.</summary>
    public KeyRotationStatus? Rotation { get; init; }

    /// <summary>The latest upgrade rehearsal (a test on copied data) and trial (a reversible upgrade); null if neither has run.</summary>
    public UpgradeStatus? Upgrade { get; init; }

    /// <summary>The node that has the virtual IP. If several claim it, as a dead node still may, the newest heartbeat wins.</summary>
    public string? AddressHolder() => Nodes.Where(node => node.HasVirtualIP == true).MaxBy(node => node.LastHeartbeat)?.Name;
}

/// <summary>The cluster's name, endpoint, versions and newest revision, for the head of the status report.</summary>
/// <param name="Name">spec.clusterName.</param>
/// <param name="Endpoint">host:port of the API.</param>
/// <param name="WantedVersion">The Kubernetes version in the spec.</param>
/// <param name="Version">The lowest Kubernetes version that any node runs.</param>
/// <param name="LatestRevision">The newest revision.</param>
/// <param name="PendingGeneration">
/// The spec's generation while no revision has been made from it, so that the report describes an older spec; otherwise null.
/// </param>
public sealed record ClusterSummary(
    string Name,
    string? Endpoint,
    string? WantedVersion,
    string? Version,
    long? LatestRevision,
    long? PendingGeneration
);

/// <summary>One node's target revision, current revision and component health.</summary>
public sealed record NodeSummary
{
    public required string Name { get; init; }

    public required string Role { get; init; }

    public string? Ip { get; init; }

    public required bool Ready { get; init; }

    public long? TargetRevision { get; init; }

    public long? CurrentRevision { get; init; }

    public long? FailedRevision { get; init; }

    public string? FailureReason { get; init; }

    public string? Phase { get; init; }

    /// <summary>The node's etcd role: leader, voter, learner, or member if the role is unknown; null if it has no member.</summary>
    public string? Etcd { get; init; }

    /// <summary>Whether the node held the virtual IP at its last heartbeat; null if the cluster has no virtual IP.</summary>
    public bool? HasVirtualIP { get; init; }

    public IReadOnlyList<ComponentStatus> Components { get; init; } = [];

    public DateTimeOffset? SoonestCertificateExpiry { get; init; }

    public string? AgentVersion { get; init; }

    public DateTimeOffset? LastHeartbeat { get; init; }

    /// <summary>When the agent last observed the node, by the node's clock; null if the agent does not say.</summary>
    public DateTimeOffset? ObservedAt { get; init; }
}

[JsonConverter(typeof(JsonStringEnumConverter<ClusterHealthState>))]
public enum ClusterHealthState
{
    /// <summary>The cluster has no problems, and <c>cpctl status</c> exits with 0.</summary>
    [JsonStringEnumMemberName("healthy")]
    Healthy,

    /// <summary>The report lists at least one problem, and <c>cpctl status</c> exits with 1.</summary>
    [JsonStringEnumMemberName("degraded")]
    Degraded,
}

[JsonConverter(typeof(JsonStringEnumConverter<StatusSource>))]
public enum StatusSource
{
    /// <summary>The report comes from the Kubernetes API and covers the whole cluster.</summary>
    [JsonStringEnumMemberName("api")]
    Api,

    /// <summary>The report comes from the local agent, because the API did not answer, and covers only this node.</summary>
    [JsonStringEnumMemberName("agent")]
    Agent,
}
