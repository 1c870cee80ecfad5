using Cpctl.KubeClient.Runtime;
using Cpctl.NodeLocal;
using Microsoft.Extensions.Logging;

namespace Cpctl.Agent;

/// <summary>The agent's settings and dependencies from its host process.</summary>
public sealed record AgentOptions
{
    public required NodePaths Paths { get; init; }

    public required TimeProvider Time { get; init; }

    public required ILoggerFactory Loggers { get; init; }

    /// <summary>Tracks which tasks of this process keep failing, so that the node's status can report them.</summary>
    public required FailureTracker Failures { get; init; }

    /// <summary>The version of this program, reported as status.agentVersion.</summary>
    public required string Version { get; init; }

    /// <summary>
    /// The name of this agent's pod, such as "cpctl-agent-r7", from the environment variable CPCTL_POD_NAME. Null if the agent does not run
    /// in a pod; such an agent never replaces itself with a newer one.
    /// </summary>
    public string? PodName { get; init; }

    /// <summary>
    /// Creates extra controllers, defined outside this project, for the active agent of a control-plane node to run. The agent restarts a
    /// controller that fails, keeps running itself, and disposes the controllers that are disposable.
    /// </summary>
    public Func<AgentControllerContext, IReadOnlyList<IController>> Duties { get; init; } = static _ => [];
}
