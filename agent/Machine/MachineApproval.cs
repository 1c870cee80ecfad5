using Cpctl.Agent.Planning;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.Agent.Machine;

/// <summary>
/// Decides from the last observation whether the host may be reconfigured or rebooted. Only then does the agent check afresh that the
/// operator still wants and permits it. Pure.
/// </summary>
internal static class MachineApproval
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
    /// Whether the machine configuration or reboot with this id may start. The node's files must be prepared, because that copies the
    /// machine service to the host.
    /// </summary>
    private static bool IsApproved(string id, ControlPlaneNodeSpec spec, NodeObservation node) =>
        node is { IsPrepared: true, IsLeaving: false } && (spec.Role == NodeRoles.Worker || spec.AllowedRestart == id);
}
