using Cpctl.Api.Contract.Text;

namespace Cpctl.StaticPods.NodePools;

/// <summary>A node of a pool, as <see cref="PoolPlan"/> needs it. Settings are told apart by their ids; null stands for none.</summary>
/// <param name="Name">The node.</param>
/// <param name="IsControlPlane">Its kubelet changes with a revision, which the rollout gives to one node at a time.</param>
/// <param name="Given">The settings that the operator has handed out to it.</param>
/// <param name="Runs">The settings with which its kubelet has proved itself; null also while it changes.</param>
/// <param name="IsReady">Its Node is Ready.</param>
/// <param name="Answers">Its agent was heard of lately: the machine is on, whatever its kubelet does.</param>
/// <param name="Failure">Why its agent gave the last change up; null when it did not.</param>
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
    /// <summary>The operator drains it, or has.</summary>
    public bool IsCordoned { get; init; }

    /// <summary>It runs with these settings.</summary>
    public bool Has(string? settings) => Given == settings && Runs == settings;
}

/// <summary>What is next for the kubelets or the machines of a pool; the reason is shown to people.</summary>
internal abstract record PoolStep(string Reason)
{
    /// <summary>Every node has the settings.</summary>
    internal sealed record Settled() : PoolStep("every node has the pool's settings");

    /// <summary>Hand the settings out to these nodes.</summary>
    internal sealed record Give(IReadOnlyList<string> Nodes) : PoolStep($"{FewNames.Of(Nodes)} change to the pool's settings");

    /// <summary>Nothing now.</summary>
    internal sealed record Wait(string Reason) : PoolStep(Reason);

    /// <summary>Nothing until a person changes the pool.</summary>
    internal sealed record Stopped(string Reason) : PoolStep(Reason);
}
