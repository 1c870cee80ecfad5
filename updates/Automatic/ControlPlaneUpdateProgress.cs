using Cpctl.Api.Contract.Resources;
using Cpctl.StaticPods.NodeObjects;
using Cpctl.StaticPods.Rendering;
using Cpctl.StaticPods.RevisionStorage;
using Cpctl.StaticPods.Rollouts;

namespace Cpctl.Updates.Automatic;

/// <summary>How far the control-plane nodes are with installing the versions of an automatic update.</summary>
internal sealed record ControlPlaneUpdateProgress
{
    /// <summary>The number of control-plane nodes that have successfully applied the update's versions.</summary>
    public int Changed { get; init; }

    /// <summary>Whether every control-plane node has successfully applied the newest revision, which has the update's versions.</summary>
    public bool IsInstalled { get; init; }

    /// <summary>Whether all joined nodes' last good revisions have the update's versions, so none can fall back to older ones.</summary>
    public bool IsEverywhere { get; init; }

    /// <summary>Whether every joined node's target revision has the update's versions.</summary>
    public bool HasReachedAll { get; init; }

    /// <summary>Whether a control-plane node is applying a revision right now.</summary>
    public bool IsBusy { get; init; }

    /// <summary>The node on which the update's versions failed, and why; null if they failed on none.</summary>
    public ReleaseFailure? Failure { get; init; }

    /// <param name="spec">The effective spec.</param>
    /// <param name="nodes">The control-plane nodes.</param>
    /// <param name="step">What the rollout decided last; null before its first decision.</param>
    public static ControlPlaneUpdateProgress Of(
        ControlPlaneSpec spec,
        RevisionStore revisions,
        IReadOnlyList<RolloutNode> nodes,
        RolloutStep? step
    )
    {
        var serving = nodes.Where(node => !node.IsNew).ToArray();
        var outcome = new ControlPlaneUpdateProgress
        {
            IsBusy = serving.Any(node => node is { IsBusy: true, Reachable: true, IsHeldUp: false }),
            IsEverywhere = HaveVersions(serving.Select(node => node.LastGood!.Value)),
            HasReachedAll = HaveVersions(serving.Select(node => node.Target)),
        };
        // Report no progress until the newest static pod revision has the update's versions.
        if (revisions.Latest() is not { } latest || !HasVersions(latest, spec))
            return outcome;

        var changed = nodes.Count(node => node.IsCommitted && node.Target == latest.Number);
        return outcome with
        {
            Changed = changed,
            IsInstalled = changed > 0 && changed == nodes.Count,
            Failure =
                step is RolloutStep.Stopped stopped && stopped.Revision == latest.Number
                    ? new(stopped.Reason, MayBeMissing: stopped.MissingImage is not null)
                    : null,
        };

        bool HaveVersions(IEnumerable<long> numbers) =>
            numbers.Distinct().All(number => revisions.Find(number) is { } revision && HasVersions(revision, spec));
    }

    private static bool HasVersions(Revision revision, ControlPlaneSpec spec) =>
        NodeSettings.Of(revision) is var settings
        && (settings.Version, settings.TrialVersion(), settings.EtcdVersion) == (spec.Version, spec.TrialVersion(), spec.EtcdVersion)
        && (spec.Images.Cpctl is null || spec.Images.Cpctl == Images.OfAgent(revision));
}

/// <param name="Message">Node and cause.</param>
/// <param name="MayBeMissing">Whether the cause may be a missing image or package, which would not be the release's fault.</param>
internal sealed record ReleaseFailure(string Message, bool MayBeMissing = false);
