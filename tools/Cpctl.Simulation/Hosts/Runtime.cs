using Cpctl.Simulation.Kernel;

namespace Cpctl.Simulation.Hosts;

/// <summary>A machine's container runtime.</summary>
internal sealed class Runtime
{
    public event Action<Container>? Started;

    public IEnumerable<(Container Container, SimulatedProcess Process)> Running => [];
}
