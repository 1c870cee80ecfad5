using Cpctl.Agent.Endpoint;
using Cpctl.Agent.Worker;
using Cpctl.Api.Node;

namespace Cpctl.Agent;

/// <summary>
/// Composes the agent of a worker. It runs the main loop without etcd and API server. A worker can't sign a serving certificate, so it has
/// no metrics port; the operators export its key metrics.
/// </summary>
internal static class WorkerAgent
{
    public static ActiveAgent Compose(AgentOptions options, NodeIdentity node, LocalEndpoint endpoint)
    {
        var core = new AgentCore(options, node, endpoint, Api, () => false);
        return new(core, new AgentRole(ControlPlane: null));
    }

    private static WorkerApi Api(AgentCore core) =>
        new(core.Client, core.Node, core.Staged, core.Memory, core.Capabilities, core.Wakeup, core.Options.Time, core.ApiLogger);
}
