namespace Cpctl.StaticPods.Agent.Reporting;

/// <summary>The words of status.phase.</summary>
internal static class AgentPhases
{
    /// <summary>
    /// The operator has not said yet what to run, or the revision cannot be had, or the kubelet is down and nothing can be applied.
    /// </summary>
    public const string Waiting = "Waiting";

    /// <summary>The node is being brought to its target.</summary>
    public const string Applying = "Applying";

    /// <summary>Everything is healthy and has to stay so for a while.</summary>
    public const string Verifying = "Verifying";

    /// <summary>The node runs its target.</summary>
    public const string Ready = "Ready";

    /// <summary>The node runs its target, but something is not as it should be.</summary>
    public const string Degraded = "Degraded";

    /// <summary>The target failed: the node goes back to its last good revision.</summary>
    public const string FallingBack = "FallingBack";

    /// <summary>The target failed: the node runs its last good revision.</summary>
    public const string Failed = "Failed";

    /// <summary>The machine shuts down: the node hands its work to the others.</summary>
    public const string ShuttingDown = "ShuttingDown";

    /// <summary>The node has handed its work over, and the machine goes down.</summary>
    public const string ShutDown = "ShutDown";

    /// <summary>The node leaves the cluster and waits for the operator to take its etcd member out.</summary>
    public const string Leaving = "Leaving";

    /// <summary>The node's etcd member is out: the node may be reset.</summary>
    public const string Left = "Left";

    /// <summary>Whether the machine goes down, before or after the node has handed its work over.</summary>
    public static bool IsShuttingDown(string? phase) => phase is ShuttingDown or ShutDown;
}
