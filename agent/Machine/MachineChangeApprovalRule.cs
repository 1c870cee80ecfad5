using Cpctl.Agent.Planning;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.Agent.Machine;

/// <summary>
/// Decides from cached state whether the host may be reconfigured or rebooted. This is a first check: if it passes, the agent confirms the
/// operator's request and permission with fresh reads. Pure.
/// </summary>
internal static class MachineChangeApprovalRule
{
    /// <summary>
    /// Whether the machine's configuration may change now. False while a revision is being applied, because a failure could not be
    /// attributed to either change.
    /// </summary>
    public static bool MayConfigure(ControlPlaneNodeSpec spec, NodeObservation node) =>
        spec.PoolMachine is { } given && node.IsCommitted && IsApproved(given.Id, spec, node);

    public static bool MayReboot(ControlPlaneNodeSpec spec, NodeObservation node) =>
        spec is { Reboot: { } reboot, Drain.State: NodeDrain.Done } && IsApproved(reboot.Id, spec, node);

    /// <summary>
    /// Whether the machine configuration or reboot with this id may start. A control-plane node needs the operator's approval. The agent
    /// must also have prepared the node's files, which include the program that makes the change on the host.
    /// </summary>
    private static bool IsApproved(string id, ControlPlaneNodeSpec spec, NodeObservation node) =>
        node is { IsPrepared: true, IsLeaving: false } && (spec.Role == NodeRoles.Worker || spec.AllowedRestart == id);
}
