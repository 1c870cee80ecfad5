using Cpctl.Api.Contract.Resources;
using Cpctl.StaticPods.Agent.Planning;

namespace Cpctl.StaticPods.Agent.Machine;

/// <summary>
/// When an agent lets its machine change. A control-plane node needs the operator's approval, and asks etcd's members once more: the
/// approval may be old. Pure.
/// </summary>
internal static class MachineApproval
{
    /// <summary>Not during a revision: each would be blamed for the other's faults.</summary>
    public static bool MayConfigure(ControlPlaneNodeSpec spec, NodeObservation node) =>
        spec.PoolMachine is { } given && node.IsCommitted && IsApproved(given.Id, spec, node);

    public static bool MayReboot(ControlPlaneNodeSpec spec, NodeObservation node) =>
        spec is { Reboot: { } reboot, Drain.State: NodeDrain.Done } && IsApproved(reboot.Id, spec, node);

    /// <summary>Preparing puts the service's program on the host.</summary>
    private static bool IsApproved(string id, ControlPlaneNodeSpec spec, NodeObservation node) =>
        node is { IsPrepared: true, IsLeaving: false }
        && (spec.Role == NodeRoles.Worker || (spec.AllowedRestart == id && node.Etcd.Gate.IsAllowed));
}
