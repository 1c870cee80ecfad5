using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.Api.Contract.Text;
using Cpctl.StaticPods.NodeObjects;

namespace Cpctl.Machines.Pools;

/// <summary>Decides when the operator requests a reboot, and when it clears the request. Pure.</summary>
internal static class NodeRebootPlanner
{
    public static NodeChange? Next(ControlPlaneNode node, DateTimeOffset now)
    {
        var isRequired = MachineConfigProgress.Phase(node) == MachinePhases.RebootRequired;
        if (node.Spec.Reboot is not { } reboot)
        {
            return isRequired && node.Spec.Leave != true
                ? new NodeChange.Reboot(
                    node,
                    new RebootRequest { Id = CompactTime.Milliseconds(now), Configuration = MachineConfigProgress.Given(node) }
                )
                : null;
        }

        // Clear the reboot request if the machine has another configuration, has rejected the one that needed the reboot, or was rebooted
        // by someone else. Use the node's status: the machine may still be rebooting for a configuration that its spec no longer has.
        var isWithdrawn =
            reboot.Configuration is { } id
            && node.Status?.Machine is { } machine
            && (machine.Id != id || machine.Phase is MachinePhases.Applied or MachinePhases.Failed);
        return isWithdrawn || reboot.Id == node.Status?.Machine?.Rebooted ? new NodeChange.Reboot(node, null) : null;
    }
}
