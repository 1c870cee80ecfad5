using Cpctl.Agent.Endpoint;
using Cpctl.Agent.Roles;
using Cpctl.Agent.Worker;
using Cpctl.NodeLocal;

namespace Cpctl.Agent;

/// <summary>
/// Composes the agent of a worker. It runs the main loop without etcd and API server. A worker can't sign a serving certificate, so it has
/// no metrics port; the operators export its key metrics.
/// </summary>
internal static class WorkerAgent
{
    public static ActiveAgent Compose(AgentOptions options, NodeIdentity node, LocalApiProxy endpoint)
    {
        var core = new SharedAgentServices(options, node, endpoint, Api, () => false);
        var promotion = new WorkerPromoter(
            options.Paths,
            node,
            (WorkerAgentClusterClient)core.Api,
            core.Client,
            core.Cri,
            () => core.View.Observation is { IsCommitted: true, KubeletTrialIsOpen: false, IsShuttingDown: false },
            options.Time,
            core.Logger
        );
        return new(core, new AgentRoleComponents(ControlPlane: null) { Watches = [promotion.RunAsync] });
    }

    private static WorkerAgentClusterClient Api(SharedAgentServices core) =>
        new(core.Client, core.Node, core.Staged, core.Memory, core.Capabilities, core.Wakeup, core.Options.Time, core.ApiLogger)
        {
            IsBeingPromoted = () => Directory.Exists(core.Options.Paths.NextRoleDirectory),
        };
}
