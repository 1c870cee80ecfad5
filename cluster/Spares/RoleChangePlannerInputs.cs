using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Observation;
using Cpctl.StaticPods.NodeObjects;

namespace Cpctl.Cluster.Spares;

internal sealed record RoleChangePlannerInputs
{
    /// <summary>How long a spare is passed over after its promotion has failed.</summary>
    private static readonly TimeSpan AfterFailure = TimeSpan.FromHours(1);

    public required ControlPlane Cluster { get; init; }

    /// <summary>All ControlPlaneNodes, sorted by name.</summary>
    public required IReadOnlyList<ControlPlaneNode> Nodes { get; init; }

    public required Func<string, KubeNode?> KubeNodeOf { get; init; }

    public required DateTimeOffset Now { get; init; }

    public ClusterView View { get; init; } = ClusterView.Unknown("etcd was not asked");

    /// <summary>The nodes that the operator abandoned in the last 24 hours, because they were lost or their promotion failed.</summary>
    public IReadOnlyList<ReplacedNode> Replaced { get; init; } = [];

    /// <summary>For each node, how long both its agent and its etcd member have been silent (<see cref="NodeLossTimers"/>).</summary>
    public IReadOnlyDictionary<string, TimeSpan> LostFor { get; init; } = new Dictionary<string, TimeSpan>(StringComparer.Ordinal);

    public IReadOnlyDictionary<string, TimeSpan> PromotingFor { get; init; } = new Dictionary<string, TimeSpan>(StringComparer.Ordinal);

    public ControlPlaneSizeSpec? Wanted => Cluster.Spec.ControlPlane;

    /// <summary>The control-plane nodes, and the workers that are being promoted.</summary>
    public IReadOnlyList<ControlPlaneNode> Members =>
        [.. Nodes.Where(node => node.Spec.Role == NodeRoles.ControlPlane || IsPromoting(node))];

    /// <summary>
    /// The spares (standby workers) that could be promoted now. A worker becomes a spare only through spec.pool, which nodes can't write.
    /// The status that a worker reports can therefore exclude it, but never make it a candidate.
    /// </summary>
    public IReadOnlyList<ControlPlaneNode> Spares =>
        [
            .. Nodes.Where(node =>
                Wanted is not null
                && node.Spec.Pool == Wanted.SparePool
                && node.Spec is { Role: NodeRoles.Worker, DesiredRole: null }
                && WhyUnfit(node, KubeNodeOf(node.Metadata.Name!), Now) is null
                && !Replaced.Any(one =>
                    one.Name == node.Metadata.Name && one.Reason == ReplacedNode.PromotionFailed && Now - one.At < AfterFailure
                )
            ),
        ];

    /// <summary>Whether over half of all nodes have overdue heartbeats. The network or the operator is then the likelier fault.</summary>
    public bool MostLookLost
    {
        get
        {
            var counted = Nodes
                .Where(node => node is { Spec: { Leave: not true, DesiredRole: not NodeRoles.Worker }, Status.LastHeartbeat: not null })
                .ToList();
            return counted.Count(node => AgentLiveness.IsLate(node, Now)) * 2 > counted.Count;
        }
    }

    /// <summary>
    /// Whether a decision may depend on etcd's members. If the control plane is complete and healthy, etcd is not queried.
    /// </summary>
    public bool NeedsEtcd =>
        Members.Any(node => node.Spec.DesiredRole is not null)
        || (
            Wanted is not null
            && (
                Members.Count != Wanted.Replicas
                || Members.Any(node => AgentLiveness.IsLate(node, Now))
                || Cluster.Status?.Etcd?.Members.Any(member => !member.Healthy) == true
            )
        );

    public static bool IsPromoting(ControlPlaneNode node) => node.Spec is { DesiredRole: NodeRoles.ControlPlane, Leave: not true };

    /// <summary>Why a worker can't be promoted now; null if it can.</summary>
    public static string? WhyUnfit(ControlPlaneNode worker, KubeNode? registered, DateTimeOffset now) =>
        worker.Spec.Leave == true ? "it is leaving the cluster"
        : AgentLiveness.IsLate(worker, now) || !AgentLiveness.IsObserved(worker, now) ? "its agent does not report"
        : worker.Status!.Role != NodeRoles.Worker ? "its agent is of a release that can't change roles, or is changing its role"
        : worker.Status.Duplicate is not null ? "two machines have its identity"
        : worker.Status.Phase != AgentPhases.Ready ? "its agent is not in phase Ready"
        : worker.Spec is { Reboot: not null } or { Drain: not null } || MachinePhases.IsChanging(MachineConfigProgress.Phase(worker))
            ? "its machine is being changed"
        : registered?.IsReady() != true ? "its Node is not Ready"
        : registered.Spec?.Unschedulable == true ? "its Node is cordoned"
        : null;

    /// <summary>Whether the cluster's endpoint is the node's own address, so that demoting it would cut clients off the API.</summary>
    public static bool IsEndpoint(ControlPlaneNode node, ControlPlane cluster) =>
        Uri.TryCreate($"https://{cluster.Endpoint}", UriKind.Absolute, out var endpoint)
        && (endpoint.IdnHost == node.Spec.Ip || endpoint.IdnHost == node.Metadata.Name);

    public ObservedMember? MemberOf(ControlPlaneNode node) => View.FindByPeerUrl(EtcdUrls.Peer(node));

    /// <summary>The number of control-plane nodes in the node's zone. Nodes without the label share one zone.</summary>
    public int MembersInZoneOf(ControlPlaneNode node) => Members.Count(member => ZoneOf(member) == ZoneOf(node));

    public string? ZoneOf(ControlPlaneNode node) =>
        KubeNodeOf(node.Metadata.Name!)?.Metadata.Labels?.GetValueOrDefault(WellKnownNames.ZoneLabel);
}
