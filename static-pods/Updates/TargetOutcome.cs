using Cpctl.Api.Contract.Resources;
using Cpctl.StaticPods.Rollouts;

namespace Cpctl.StaticPods.Updates;

/// <summary>What became of the versions that the effective spec has.</summary>
/// <param name="IsInstalled">Every control-plane node has proved them.</param>
/// <param name="Failure">Which node gave them up, and why; null while none has.</param>
/// <param name="MissingImage">The image that could not be pulled, if that was the cause.</param>
internal sealed record TargetOutcome(bool IsInstalled, string? Failure, string? MissingImage = null)
{
    private static readonly TargetOutcome Pending = new(false, null);

    /// <param name="spec">The effective one.</param>
    /// <param name="latest">Number and settings of the newest revision; null while there is none.</param>
    /// <param name="nodes">The control-plane nodes.</param>
    /// <param name="step">What the rollout decided last; null before its first decision.</param>
    public static TargetOutcome Of(
        ControlPlaneSpec spec,
        (long Number, ControlPlaneSpec Settings)? latest,
        IReadOnlyList<RolloutNode> nodes,
        RolloutStep? step
    ) =>
        // A revision from before the target tells nothing about it.
        latest is not { } revision
        || (revision.Settings.Version, revision.Settings.EtcdVersion) != (spec.Version, spec.EtcdVersion)
            ? Pending
        : step is RolloutStep.Stopped stopped && stopped.Revision == revision.Number ? new(false, stopped.Reason, stopped.MissingImage)
        : new(nodes.Count > 0 && nodes.All(node => node.IsCommitted && node.Target == revision.Number), null);
}
