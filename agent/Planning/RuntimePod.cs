namespace Cpctl.Agent.Planning;

/// <summary>One static pod as the container runtime reports it.</summary>
/// <param name="PodName">The pod's name without the node-name suffix.</param>
/// <param name="Revision">Its label cpctl.dev/revision; null when it has none.</param>
/// <param name="RunningSince">When the running container was created; null when none runs.</param>
/// <param name="IsAlive">A container runs or is about to: the pod is not gone yet.</param>
/// <param name="ContainerId">The live container; null when there is none.</param>
/// <param name="Restarts">How often the kubelet has started its container again.</param>
/// <param name="LastExit">The container that ended last, when there is one.</param>
internal sealed record RuntimePod(
    string PodName,
    long? Revision,
    DateTimeOffset? RunningSince,
    bool IsAlive,
    string? ContainerId,
    int Restarts,
    ExitedContainer? LastExit
)
{
    /// <summary>The UID of the pod whose container runs; null when none runs.</summary>
    public string? Uid { get; init; }

    /// <summary>Whether the running container is in the same sandbox as the one that ended last.</summary>
    public bool HasKeptSandbox { get; init; }

    /// <summary>How many of the node's running containers started before this pod's.</summary>
    public int StartOrder { get; init; }

    public bool IsRunning => RunningSince is not null;
}

/// <param name="CreatedAt">When the container was created.</param>
internal sealed record ExitedContainer(string ContainerId, DateTimeOffset CreatedAt);

/// <summary>How one container of a pod ended.</summary>
/// <param name="ExitCode">128 plus the signal's number if the container was killed.</param>
/// <param name="StartedAt">When it began to run.</param>
internal sealed record ContainerTermination(string ContainerId, int ExitCode, DateTimeOffset StartedAt, DateTimeOffset EndedAt)
{
    /// <summary>The line with which the runtime or the container's log explains the exit; null if there is none.</summary>
    public string? Cause { get; init; }

    public TimeSpan Ran => EndedAt - StartedAt;
}

/// <param name="IsHealthy">Whether the probe succeeded.</param>
/// <param name="Message">Why not, in a clause; null when healthy.</param>
internal sealed record PodHealth(bool IsHealthy, string? Message)
{
    public static PodHealth Good { get; } = new(true, null);

    public static PodHealth Bad(string message) => new(false, message);
}
