using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using Cpctl.StaticPods.Machines;
using Cpctl.StaticPods.NodePools;

namespace Cpctl.StaticPods.Drains;

/// <summary>When the operator asks for a reboot, and when a request is over. Pure.</summary>
internal static class RebootPlan
{
    public static NodeChange? Next(ControlPlaneNode node, DateTimeOffset now)
    {
        var isRequired = MachineProgress.Phase(node) == MachinePhases.RebootRequired;
        if (node.Spec.Reboot is not { } reboot)
        {
            return isRequired && node.Spec.Leave != true
                ? new NodeChange.Reboot(
                    node,
                    new RebootRequest { Id = CompactTime.Milliseconds(now), Configuration = MachineProgress.Given(node) }
                )
                : null;
        }

        // By what the machine says: it may be rebooting with the configuration that was withdrawn. Or it needs none any more: it
        // gave the configuration up, or somebody else rebooted it.
        var isWithdrawn =
            reboot.Configuration is { } id
            && node.Status?.Machine is { } machine
            && (machine.Id != id || machine.Phase is MachinePhases.Applied or MachinePhases.Failed);
        return isWithdrawn || reboot.Id == node.Status?.Machine?.Rebooted ? new NodeChange.Reboot(node, null) : null;
    }
}
