using Cpctl.Api.Contract.Resources;
using Cpctl.Cluster.Drains;
using Cpctl.StaticPods.NodeObjects;

namespace Cpctl.Cluster.HealthChecks;

/// <summary>The cached API objects that the operator's health checks share, and which nodes are expected to work.</summary>
internal sealed class ObservedCluster
{
    /// <summary>
    /// How long a control-plane node counts as under maintenance after it got permission to go down, which only one node has at a time. A
    /// worker that cpctl has drained may also stay silent for this long.
    /// </summary>
    private static readonly TimeSpan LongestDisruption = TimeSpan.FromMinutes(10);

    private readonly Dictionary<string, KubeNode> _byName;
    private readonly HashSet<string> _controlPlane;
    private readonly HashSet<string> _changing;
    private readonly HashSet<string> _longSilent;

    public ObservedCluster(
        ControlPlane controlPlane,
        IReadOnlyList<ControlPlaneNode> nodes,
        IReadOnlyList<KubeNode> kubeNodes,
        DateTimeOffset now
    )
    {
        ControlPlaneNode[] own =
        [
            .. nodes.Where(node => node.Spec.Role == NodeRoles.ControlPlane).OrderBy(node => node.Metadata.Name, StringComparer.Ordinal),
        ];
        var states = RolloutNodeList.Read(own, controlPlane, now);
        (Spec, IsPaused, Now) = (controlPlane.Spec, PauseAnnotation.IsRolloutPaused(controlPlane), now);
        KubeNodes = [.. kubeNodes.OrderBy(node => node.Metadata.Name, StringComparer.Ordinal)];
        _byName = kubeNodes.ToDictionary(node => node.Metadata.Name!, StringComparer.Ordinal);
        _controlPlane = own.Select(node => node.Metadata.Name!).ToHashSet(StringComparer.Ordinal);
        _changing = states
            .Where(node => node.Reachable && (node.IsNew || node.IsBusy || node.RequestIsAllowed || node.IsShuttingDown))
            .Select(node => node.Name)
            .Concat(controlPlane.Status?.Gate?.Holder is { } holder && now - holder.Since < LongestDisruption ? [holder.Node] : [])
            .Concat(own.Where(node => node.Spec.Leave == true).Select(node => node.Metadata.Name!))
            .ToHashSet(StringComparer.Ordinal);
        _longSilent = nodes
            .Where(node => now - node.Status?.LastHeartbeat >= LongestDisruption)
            .Select(node => node.Metadata.Name!)
            .ToHashSet(StringComparer.Ordinal);
        Reporting = [.. own.Where(node => states.Any(state => state.Name == node.Metadata.Name && state.IsObserved))];
        var staying = states.Where(node => node is { IsNew: false, IsLeaving: false, IsShuttingDown: false }).Select(node => node.Name);
        Serving = [.. Reporting.IntersectBy(staying, node => node.Metadata.Name!, StringComparer.Ordinal)];
        Settled = [.. Reporting.Where(node => !IsChanging(node.Metadata.Name))];
        SilentWorkers =
        [
            .. nodes
                .Where(node => node is { Spec: { Role: NodeRoles.Worker, Leave: not true }, Status.LastHeartbeat: not null })
                .Where(node => AgentLiveness.IsLate(node, now))
                .Select(node => node.Metadata.Name!)
                .Order(StringComparer.Ordinal),
        ];
    }

    public ControlPlaneSpec Spec { get; }

    /// <summary>Whether rollouts are paused, so that the cluster is not expected to match the spec.</summary>
    public bool IsPaused { get; }

    public DateTimeOffset Now { get; }

    /// <summary>All Nodes, sorted by name.</summary>
    public IReadOnlyList<KubeNode> KubeNodes { get; }

    /// <summary>
    /// The worker Nodes that are expected to run pods: those that are not cordoned, and those that cpctl drained and that are overdue to
    /// come back.
    /// </summary>
    public IEnumerable<KubeNode> Workers =>
        KubeNodes.Where(node => !_controlPlane.Contains(node.Metadata.Name!) && (node.Spec?.Unschedulable != true || HasNotReturned(node)));

    /// <summary>The names of the workers whose agents have stopped reporting, including those that are cordoned or have no Node.</summary>
    public IReadOnlyList<string> SilentWorkers { get; }

    /// <summary>The control-plane nodes whose agents have reported recently. Silent nodes are reported by other status rules.</summary>
    public IReadOnlyList<ControlPlaneNode> Reporting { get; }

    /// <summary>
    /// The reporting control-plane nodes that are not joining, leaving or stopping. They must serve even during a rollout or restart.
    /// </summary>
    public IReadOnlyList<ControlPlaneNode> Serving { get; }

    /// <summary>
    /// The control-plane nodes that have reported recently and are not joining, leaving, updating, restarting or shutting down.
    /// </summary>
    public IReadOnlyList<ControlPlaneNode> Settled { get; }

    /// <summary>Whether the cluster still waits for its first network plugin.</summary>
    public bool HasNoNetworkPlugin { get; init; }

    /// <summary>Whether a control-plane node joins, leaves, applies a revision, restarts or shuts down.</summary>
    public bool IsChanging(string? node) => node is not null && _changing.Contains(node);

    /// <summary>Whether a control-plane node is changing and is not expected to serve meanwhile.</summary>
    public bool IsAway(string? node) => IsChanging(node) && !Serving.Any(one => one.Metadata.Name == node);

    /// <summary>The extra time before a fault of this node is reported, because a change restarts its components.</summary>
    public TimeSpan GraceOf(string? node) => IsChanging(node) ? TimeSpan.FromSeconds(10) : TimeSpan.Zero;

    /// <summary>Whether cpctl has cordoned the Node for a reboot or another change, and its agent has been silent for too long.</summary>
    public bool HasNotReturned(KubeNode node) => IsDrained(node) && _longSilent.Contains(node.Metadata.Name!);

    public static bool IsDrained(KubeNode node) => node.Metadata.Annotations?.ContainsKey(DrainController.CordonedFor) == true;

    public KubeNode? Find(string? node) => node is null ? null : _byName.GetValueOrDefault(node);

    /// <summary>
    /// The control-plane nodes that are not being changed and whose agents report the component as ready. Unready components are reported
    /// by other status rules.
    /// </summary>
    public IEnumerable<ControlPlaneNode> Running(string component) =>
        Settled.Where(node => node.Status?.Components.Any(one => one.Name == component && one.Ready) == true);
}
