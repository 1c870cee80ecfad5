using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Observation;

namespace Cpctl.Cluster.Nodes;

/// <summary>
/// Decides when a control-plane node leaves and when its objects are deleted. Invariants: nothing is decided without an etcd quorum; the
/// objects are deleted only after the etcd member is removed; a replaced node leaves only when its replacement is an etcd voter, or when it
/// is dead.
/// </summary>
internal static class NodeRemovalPlan
{
    /// <summary>
    /// How long an agent must be silent for its machine to count as dead: one and a half heartbeats. That is shorter than the usual limit,
    /// because the deleted Node and the unreachable etcd member already indicate a dead machine.
    /// </summary>
    private static readonly TimeSpan Silence = TimeSpan.FromSeconds(45);

    /// <param name="isRegistered">Whether the node's Kubernetes Node object exists.</param>
    /// <param name="others">All control-plane nodes.</param>
    /// <param name="view">The observed etcd cluster.</param>
    /// <param name="now">The time at which etcd was observed.</param>
    public static NodeRemovalStep Next(
        ControlPlaneNode node,
        bool isRegistered,
        IReadOnlyCollection<ControlPlaneNode> others,
        ClusterView view,
        DateTimeOffset now
    )
    {
        if (!view.IsLinearizable)
            return new NodeRemovalStep.Wait($"no quorum of etcd answers: {view.Problem}");

        var member = view.FindByPeerUrl(EtcdUrls.Peer(node));
        if (node.Spec.Leave == true)
        {
            return member is not null ? new NodeRemovalStep.Wait("its etcd member has not been removed yet")
                : node.Spec is { DesiredRole: NodeRoles.Worker, Evict: not true } ? new NodeRemovalStep.Demote()
                : new NodeRemovalStep.DeleteNodeObjects("its etcd member has been removed");
        }

        return node.Spec.ReplacedBy is { } successor ? Replaced(successor, member, others, view)
            : isRegistered
                ? node.Spec.RegisterNode is null ? new NodeRemovalStep.KeepNode()
                    : new NodeRemovalStep.NodeReregistered()
            : Unregistered(node, member, now);
    }

    /// <summary>
    /// Decides the next step for a control-plane node whose Node object is missing. If its agent has answered since the deletion, the node
    /// is never removed automatically: the deletion may be a mistake, and a later reboot would be mistaken for a dead machine.
    /// </summary>
    private static NodeRemovalStep Unregistered(ControlPlaneNode node, ObservedMember? member, DateTimeOffset now) =>
        node.Spec.RegisterNode is { } asked && node.Status?.RegisteredNode == asked ? new NodeRemovalStep.KeepNode()
        : IsGone(node, member, now)
            ? new NodeRemovalStep.MarkNodeLeaving("its Node was deleted, and neither its agent nor its etcd member answers")
        : node.Spec.RegisterNode is null && IsHeard(node, now) ? new NodeRemovalStep.RequestReregistration(CompactTime.Milliseconds(now))
        : new NodeRemovalStep.KeepNode();

    /// <summary>Whether the node may have to be removed or registered again. This cheap check avoids needless queries to etcd.</summary>
    public static bool Concerns(ControlPlaneNode node, bool isRegistered) =>
        node.Spec.Role == NodeRoles.ControlPlane
        && (node.Spec.Leave == true || node.Spec.ReplacedBy is not null || node.Spec.RegisterNode is not null || !isRegistered);

    /// <summary>
    /// Whether a take-over has copied the Node. It copies Nodes before their ControlPlaneNodes, so one that has an evicted node's name may
    /// have joined again. This compares times, because a compromised kubelet could forge a mark on its Node.
    /// </summary>
    public static bool IsFromOldCluster(KubeNode registered, ControlPlane? controlPlane) =>
        controlPlane?.Metadata.Annotations?.GetValueOrDefault(WellKnownNames.NodesCopiedAnnotation) is { } text
        && CompactTime.TryParseSeconds(text, out var copied)
        && registered.Metadata.CreationTimestamp <= copied;

    private static NodeRemovalStep Replaced(
        string successor,
        ObservedMember? member,
        IReadOnlyCollection<ControlPlaneNode> others,
        ClusterView view
    )
    {
        if (member is null or { IsHealthy: false })
            return new NodeRemovalStep.MarkNodeLeaving($"{successor} replaces it, and its own etcd member does not answer");

        return
            others.FirstOrDefault(other => other.Metadata.Name == successor) is { } node
            && view.FindByPeerUrl(EtcdUrls.Peer(node)) is { IsVoter: true, IsHealthy: true }
            ? new NodeRemovalStep.MarkNodeLeaving($"{successor} has replaced it and votes")
            : new NodeRemovalStep.Wait($"{successor} must join and vote first");
    }

    /// <summary>
    /// Whether the machine is dead. A missing Node is not enough: a node being installed has none yet, and a running machine's may have
    /// been deleted by mistake.
    /// </summary>
    private static bool IsGone(ControlPlaneNode node, ObservedMember? member, DateTimeOffset now) =>
        member is null or { IsHealthy: false }
        && node.Status is { CurrentRevision: not null, LastHeartbeat: { } heartbeat }
        && now - heartbeat >= Silence;

    private static bool IsHeard(ControlPlaneNode node, DateTimeOffset now) =>
        node.Status is { CurrentRevision: not null, LastHeartbeat: { } heartbeat } && now - heartbeat < Silence;
}

/// <summary>The next step for a control-plane node that is leaving or appears to be gone.</summary>
internal closed record NodeRemovalStep
{
    /// <summary>The operator does nothing, and the node remains in the cluster.</summary>
    public sealed record KeepNode : NodeRemovalStep;

    /// <summary>The Node object was deleted while the node's agent still reports, so the kubelet must register it again.</summary>
    public sealed record RequestReregistration(string Request) : NodeRemovalStep;

    /// <summary>The kubelet has registered the deleted Node object again.</summary>
    public sealed record NodeReregistered : NodeRemovalStep;

    /// <summary>The node's removal has to wait, for the given reason.</summary>
    public sealed record Wait(string Reason) : NodeRemovalStep;

    /// <summary>Mark the node as leaving; its etcd member is removed next.</summary>
    public sealed record MarkNodeLeaving(string Reason) : NodeRemovalStep;

    /// <summary>The node has left etcd, and stays in the cluster as a worker.</summary>
    public sealed record Demote : NodeRemovalStep;

    /// <summary>The cluster no longer depends on the node, so its Node and ControlPlaneNode are deleted.</summary>
    public sealed record DeleteNodeObjects(string Reason) : NodeRemovalStep;
}
