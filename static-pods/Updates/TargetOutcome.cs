using Cpctl.Api.Contract.Resources;
using Cpctl.StaticPods.Rendering;
using Cpctl.StaticPods.Revisions;
using Cpctl.StaticPods.Rollouts;

namespace Cpctl.StaticPods.Updates;

/// <summary>What became of the effective spec's versions on the control-plane nodes.</summary>
internal sealed record TargetOutcome
{
    /// <summary>How many nodes have proved them.</summary>
    public int Changed { get; init; }

    /// <summary>Every node has, with the newest revision.</summary>
    public bool IsInstalled { get; init; }

    /// <summary>No node that serves has other versions to fall back to, whatever revision it runs.</summary>
    public bool IsEverywhere { get; init; }

    /// <summary>Every node that serves has been told to run them.</summary>
    public bool HasReachedAll { get; init; }

    /// <summary>A node is changing right now.</summary>
    public bool IsBusy { get; init; }

    /// <summary>Which node gave them up, and why; null while none has.</summary>
    public ReleaseFailure? Failure { get; init; }

    /// <param name="spec">The effective one.</param>
    /// <param name="revisions">Those that exist.</param>
    /// <param name="nodes">The control-plane nodes.</param>
    /// <param name="step">What the rollout decided last; null before its first decision.</param>
    public static TargetOutcome Of(ControlPlaneSpec spec, RevisionStore revisions, IReadOnlyList<RolloutNode> nodes, RolloutStep? step)
    {
        var serving = nodes.Where(node => !node.IsNew).ToArray();
        var outcome = new TargetOutcome
        {
            IsBusy = serving.Any(node => node is { IsBusy: true, Reachable: true, IsHeldUp: false }),
            IsEverywhere = HaveVersions(serving.Select(node => node.LastGood!.Value)),
            HasReachedAll = HaveVersions(serving.Select(node => node.Target)),
        };
        // A revision from before the target tells nothing about it.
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
        && (settings.Version, settings.EtcdVersion) == (spec.Version, spec.EtcdVersion)
        && (spec.Images.Cpctl is null || spec.Images.Cpctl == Images.OfAgent(revision));
}

/// <summary>Why a release is given up.</summary>
/// <param name="Message">Node and cause.</param>
/// <param name="MayBeMissing">An image or package may not have been there, which says nothing about the release.</param>
internal sealed record ReleaseFailure(string Message, bool MayBeMissing = false);
