using Cpctl.Api.Contract.Text;

namespace Cpctl.Machines.Pools;

/// <summary>A pool's node as input to <see cref="PoolPlan"/>. Settings are identified by their ids; null means none.</summary>
/// <param name="Name">The node.</param>
/// <param name="IsControlPlane">Its kubelet changes with a revision, which the rollout gives to one node at a time.</param>
/// <param name="Given">The settings that the operator has assigned to the node.</param>
/// <param name="Runs">The settings that its kubelet has proved; null also during a change.</param>
/// <param name="IsReady">Its Node is Ready.</param>
/// <param name="Answers">Its agent has reported recently, so the machine is on, whatever the kubelet's state.</param>
/// <param name="Failure">Why the last change failed; null when it did not.</param>
internal sealed record PoolMember(
    string Name,
    bool IsControlPlane,
    string? Given,
    string? Runs,
    bool IsReady,
    bool Answers,
    string? Failure
)
{
    /// <summary>The node is being drained or has been drained.</summary>
    public bool IsCordoned { get; init; }

    /// <summary>Whether the node was assigned these settings and runs them.</summary>
    public bool Has(string? settings) => Given == settings && Runs == settings;
}

/// <summary>The next step for the kubelets or the machines of a pool. The reason is shown to users.</summary>
public abstract record PoolStep(string Reason)
{
    /// <summary>Every node has the settings.</summary>
    internal sealed record Settled() : PoolStep("every node has the pool's settings");

    /// <summary>Assign the settings to these nodes.</summary>
    internal sealed record Give(IReadOnlyList<string> Nodes) : PoolStep($"{FewNames.Of(Nodes)} change to the pool's settings");

    /// <summary>No node may change yet.</summary>
    internal sealed record Wait(string Reason) : PoolStep(Reason);

    /// <summary>The settings failed; no node changes until a user edits the pool.</summary>
    internal sealed record Stopped(string Reason) : PoolStep(Reason);
}
