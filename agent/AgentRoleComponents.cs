using Cpctl.Agent.Archiving;
using Cpctl.Agent.MainLoop;
using Cpctl.Agent.Reporting;
using Cpctl.Agent.VirtualIP;
using Cpctl.Cluster.Endpoint;
using Cpctl.Etcd.Membership;
using Cpctl.KubeClient.Runtime;

namespace Cpctl.Agent;

/// <summary>The parts in which the agent of a control-plane node differs from that of a worker.</summary>
internal sealed record AgentRoleComponents(ControlPlaneDependencies? ControlPlane)
{
    public GateClient? Gate { get; init; }

    public OperatorWatch? Operators { get; init; }

    public ArchivePruner? Archives { get; init; }

    public VirtualIPController? VirtualIP { get; init; }

    public PeerApiServerMonitor? Peers { get; init; }

    /// <summary>Additional controllers of this role. A controller that fails is restarted.</summary>
    public IReadOnlyList<IController> Duties { get; init; } = [];

    /// <summary>Loops that run beside the main loop. The agent ends when one of them ends.</summary>
    public IReadOnlyList<Func<CancellationToken, Task>> Watches { get; init; } = [];
}
