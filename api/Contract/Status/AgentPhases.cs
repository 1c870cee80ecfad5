namespace Cpctl.Api.Contract.Status;

/// <summary>The values of a ControlPlaneNode's status.phase.</summary>
public static class AgentPhases
{
    /// <summary>The operator has not assigned a revision yet, the revision can't be fetched, or the kubelet is down.</summary>
    public const string Waiting = "Waiting";

    /// <summary>The node is being brought to its target revision.</summary>
    public const string Applying = "Applying";

    /// <summary>The new revision is healthy on the node, and must stay so for a while before the agent records it as good.</summary>
    public const string Verifying = "Verifying";

    /// <summary>The node runs its target revision.</summary>
    public const string Ready = "Ready";

    /// <summary>The target revision once worked on the node, but now a component is unhealthy or the agent is waiting.</summary>
    public const string Degraded = "Degraded";

    /// <summary>The target revision failed, and the node is rolling back to its last good revision.</summary>
    public const string FallingBack = "FallingBack";

    /// <summary>The target revision failed, and the node has rolled back to its last good revision.</summary>
    public const string Failed = "Failed";

    /// <summary>The machine is shutting down: the node drains its API server, and gives up any leadership and the virtual IP.</summary>
    public const string ShuttingDown = "ShuttingDown";

    /// <summary>The node has drained its API server and given up any leadership and the virtual IP, so the machine may power off.</summary>
    public const string ShutDown = "ShutDown";

    /// <summary>The node is leaving the cluster, and waits for the operator to remove its etcd member.</summary>
    public const string Leaving = "Leaving";

    /// <summary>The node's etcd member has been removed, and the node may be reset.</summary>
    public const string Left = "Left";

    /// <summary>Whether the phase is one of the two that a node reports while its machine shuts down.</summary>
    public static bool IsShuttingDown(string? phase) => phase is ShuttingDown or ShutDown;
}
