namespace Cpctl.Api.Contract.Resources;

/// <summary>A node that tests a rollout's change first, or on which the change failed. The record outlives the node.</summary>
public sealed record CanaryNodeRecord
{
    /// <summary>The name of the rollout, such as "revision", "workers" or "pool/NAME/machine".</summary>
    public string Change { get; set; } = "";

    /// <summary>Identifies the settings that are rolled out.</summary>
    public string Id { get; set; } = "";

    public string Node { get; set; } = "";

    /// <summary>The uid of the ControlPlaneNode, which distinguishes the node from a later one with the same name.</summary>
    public string? Uid { get; set; }

    /// <summary>When the node received the rollout's change, by the operator's clock.</summary>
    public DateTimeOffset? Since { get; set; }

    /// <summary>What was wrong with the node when it was last observed; null if nothing was.</summary>
    public string? Problem { get; set; }

    /// <summary>Whether the node left the rollout, such as by being removed, while it had a problem. If so, the rollout halts.</summary>
    public bool HasLeft { get; set; }

    /// <summary>
    /// The value of <see cref="BatchRolloutSummary.RetryAnnotation"/> when this canary was recorded. When a user retries the rollout, the
    /// annotation changes and this record no longer counts.
    /// </summary>
    public string Retry { get; set; } = "";
}
