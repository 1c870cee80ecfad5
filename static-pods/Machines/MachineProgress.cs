using Cpctl.Api.Contract.Resources;

namespace Cpctl.StaticPods.Machines;

/// <summary>Reads from a ControlPlaneNode how far its machine is. Pure.</summary>
internal static class MachineProgress
{
    /// <summary>Id of the configuration that the machine is to have.</summary>
    public static string Given(ControlPlaneNode node) =>
        node.Spec.PoolMachine?.Id ?? node.Status?.Machine?.Id ?? MachineConfiguration.NoneId;

    /// <summary>One of <see cref="MachinePhases"/>, for the configuration that the machine is to have.</summary>
    public static string Phase(ControlPlaneNode node) =>
        (node.Status?.Machine, Given(node)) switch
        {
            (null or { Phase: MachinePhases.Unavailable }, MachineConfiguration.NoneId) => MachinePhases.Applied,
            ({ Phase: MachinePhases.Unavailable }, _) => MachinePhases.Failed,
            ({ } machine, var given) when machine.Id == given => machine.Phase,
            _ => MachinePhases.Applying,
        };

    /// <summary>It has neither proved its configuration nor given it up.</summary>
    public static bool IsUnderWay(ControlPlaneNode node) => Phase(node) is not (MachinePhases.Applied or MachinePhases.Failed);

    /// <summary>Why it gave its configuration up; null when it did not.</summary>
    public static string? Failure(ControlPlaneNode node) =>
        Phase(node) is MachinePhases.Failed or MachinePhases.FallingBack ? node.Status?.Machine?.Message ?? "no reason is given" : null;

    /// <summary>Ids of the reboot and the configuration that may take the machine down, as soon as they are approved.</summary>
    public static IEnumerable<string> Disruptions(ControlPlaneNode node)
    {
        if (
            node.Spec.Reboot is { } reboot
            && reboot.Id != node.Status?.Machine?.Rebooted
            && (node.Spec.Drain?.State == NodeDrain.Done || node.Spec.AllowedRestart == reboot.Id)
        )
        {
            yield return reboot.Id;
        }

        if (MachinePhases.IsChanging(Phase(node)))
            yield return Given(node);
    }
}
