using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.Cluster.Nodes.Requests;
using Cpctl.Cluster.Status;
using Cpctl.StaticPods.NodeObjects;

namespace Cpctl.Cluster.Spares;

/// <summary>Checks an administrator's request for another role before anything is written, and describes its progress. Pure.</summary>
internal static class RoleChangeValidator
{
    private const string TwoVoters = "etcd will have two voters, and the loss of either ends the quorum";

    /// <returns>A warning about promoting this node; null if there is none.</returns>
    /// <exception cref="CpctlException">Exit code 3: the role change is not allowed now.</exception>
    public static string? ToPromote(ControlPlaneNode node, RoleChangePlannerInputs state)
    {
        var what = $"{node.Metadata.Name} can't be promoted";
        if (node.Spec.DesiredRole == NodeRoles.Worker)
            throw NodeCommandValidator.Refused(what, "it is being demoted", "Wait until it is a worker.");
        if (RoleChangePlannerInputs.WhyUnfit(node, state.KubeNodeOf(node.Metadata.Name!), state.Now) is { } why)
        {
            throw NodeCommandValidator.Refused(
                what,
                why,
                $"Wait until that ends, correct it, or choose another worker; `cpctl node describe {node.Metadata.Name}` shows more."
            );
        }

        if (state.Wanted is { } wanted && state.Members.Count >= wanted.Replicas)
        {
            throw NodeCommandValidator.Refused(
                what,
                $"spec.controlPlane.replicas is {wanted.Replicas}, so the operator would demote a node at once",
                "Raise replicas, or demote a node first."
            );
        }

        if (Members(state).FirstOrDefault(member => member is { IsLearner: false, Healthy: false }) is { Name: var down })
        {
            throw NodeCommandValidator.Refused(
                what,
                $"etcd accepts no new member while {down} is down",
                $"Repair {down}, or take it out first: `cpctl node demote {down}`."
            );
        }

        return state.Members.Count == 1 ? TwoVoters : null;
    }

    /// <inheritdoc cref="ToPromote"/>
    public static string? ToDemote(ControlPlaneNode node, RoleChangePlannerInputs state)
    {
        if (node.Spec.Role == NodeRoles.Worker)
            return null; // The request withdraws a promotion that has not begun.

        var name = node.Metadata.Name!;
        var what = $"{name} can't be demoted";
        if (node.Spec.Leave == true)
            throw NodeCommandValidator.Refused(what, "it is leaving the cluster", "Reset it when it has left, and join it as a worker.");
        if (state.Members.Count == 1)
            throw NodeCommandValidator.Refused(what, "it is the last control-plane node", "Promote another node first.");
        NodeCommandValidator.ToRemove(name, state.Nodes, Members(state));
        if (node.Status is { Role: null, CurrentRevision: not null })
            throw LegacyOperatorCheck.Refusal(what);
        if (RoleChangePlannerInputs.IsEndpoint(node, state.Cluster))
        {
            throw NodeCommandValidator.Refused(
                what,
                $"the cluster's endpoint {state.Cluster.Endpoint} is its address",
                "Move the endpoint to a load balancer or a virtual address first, with `cpctl endpoint move`."
            );
        }

        return state.Wanted is { } wanted && state.Members.Count <= wanted.Replicas
                ? $"spec.controlPlane.replicas is {wanted.Replicas}, so a spare of NodePool {wanted.SparePool} takes its place"
            : state.Members.Count == 3 ? TwoVoters
            : null;
    }

    /// <summary>Describes what a role change is waiting for. Returns null, which ends the wait, if the demoted node is offline.</summary>
    public static string? Progress(ControlPlaneNode node, ControlPlaneStatus? cluster, DateTimeOffset now) =>
        (node.Spec.DesiredRole, node.Spec.Role) switch
        {
            (NodeRoles.Worker, NodeRoles.Worker) => AgentLiveness.IsSilent(node, now)
                ? null
                : Failure(node) ?? "the node archives etcd's data and destroys the cluster's keys",
            (NodeRoles.Worker, _) => cluster?.Etcd?.Pending ?? cluster?.ControlPlane?.Pending ?? "the operator is removing its etcd member",
            (_, NodeRoles.Worker) => Failure(node) ?? "the node requests the cluster's keys",
            _ when node.Status?.Role != NodeRoles.ControlPlane => Failure(node) ?? "the node starts the agent of a control-plane node",
            _ => Failure(node) ?? cluster?.Etcd?.Pending ?? "the node starts the control plane",
        };

    private static string? Failure(ControlPlaneNode node) =>
        AgentLiveness.DiagnosticsOf(node)?.Failures.FirstOrDefault(failure => !failure.IsNotice) is { } failure
            ? $"its agent reports: {RepeatedFailureRules.Shorten(failure.Error)}"
            : null;

    private static IReadOnlyList<EtcdMemberStatus> Members(RoleChangePlannerInputs state) => state.Cluster.Status?.Etcd?.Members ?? [];
}
