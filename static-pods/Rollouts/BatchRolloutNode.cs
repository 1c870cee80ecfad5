using Cpctl.Api.Contract.Text;

namespace Cpctl.StaticPods.Rollouts;

/// <summary>A node as input to <see cref="BatchRolloutPlanner"/>. Settings are identified by their ids; null means none.</summary>
/// <param name="IsControlPlane">Whether the node gets the change as part of a control-plane revision, one node at a time.</param>
/// <param name="Given">The settings that the operator has assigned to the node.</param>
/// <param name="Runs">The settings that the node has applied and verified; also null during a change.</param>
/// <param name="IsReady">Whether the components that the change affects work on the node.</param>
/// <param name="Answers">The node has reported recently, so the machine is on.</param>
/// <param name="Failure">Why the last change failed; null when it did not.</param>
public sealed record BatchRolloutNode(
    string Name,
    bool IsControlPlane,
    string? Given,
    string? Runs,
    bool IsReady,
    bool Answers,
    string? Failure
)
{
    /// <summary>Whether the node is being drained or has been drained.</summary>
    public bool IsCordoned { get; init; }

    /// <summary>Whether the node is applying another rollout's change, and so counts as unavailable in this rollout too.</summary>
    public bool IsOccupied { get; init; }

    /// <summary>
    /// Whether the rollout passes over this node, which can't apply the change now for an unrelated reason. Other nodes do not wait for it.
    /// </summary>
    public bool IsSkipped { get; init; }

    /// <summary>Whether the node is a worker that has just joined.</summary>
    public bool IsNew { get; init; }

    /// <summary>The node's position in the rollout order; nodes of a lower rank are updated first.</summary>
    public int Rank { get; init; }

    /// <summary>Whether the node was assigned these settings and runs them.</summary>
    public bool Has(string? settings) => Given == settings && Runs == settings;
}

/// <summary>The next step of a rollout to many nodes. The reason is shown to users.</summary>
public closed record BatchRolloutStep(string Reason)
{
    /// <summary>
    /// The nodes that this step concerns. For a stop, that is the failed node; for a wait, the nodes being waited for; for an assignment,
    /// all candidate nodes in order.
    /// </summary>
    internal IReadOnlyList<BatchRolloutNode> Subjects { get; init; } = [];

    public sealed record RolloutComplete() : BatchRolloutStep("every node has the settings");

    /// <summary>Assign the settings to these nodes.</summary>
    public sealed record Assign(IReadOnlyList<string> Nodes)
        : BatchRolloutStep($"{NameList.Of(Nodes)} {(Nodes.Count == 1 ? "changes" : "change")} to the new settings");

    /// <summary>The rollout waits, and assigns the settings to no further node yet.</summary>
    public sealed record RolloutWaiting(string Reason) : BatchRolloutStep(Reason);

    /// <summary>No node changes until a user resumes the rollout.</summary>
    public sealed record RolloutPaused(string Reason) : BatchRolloutStep(Reason);

    /// <summary>The settings failed; no node changes until a user corrects them or asks for a retry.</summary>
    public sealed record RolloutFailed(string Reason) : BatchRolloutStep(Reason)
    {
        /// <summary>
        /// Whether the rollout stopped because a failed canary node has left the cluster or its pool. The reason then includes the remedy.
        /// </summary>
        public bool HasNodeLeft { get; init; }
    }
}
