using Cpctl.Simulation.Kernel;

namespace Cpctl.Simulation.Hosts;

/// <summary>The operating system of a machine.</summary>
internal static class HostSystem
{
    /// <summary>Prepares a blank machine's disk, and starts its services at each boot.</summary>
    public static void Install(Machine machine) => machine.Part<Runtime>();
}
