using System.Globalization;
using Cpctl.Api.Contract.Resources;
using Cpctl.StaticPods.NodeObjects;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.StaticPods.Rollouts;

/// <summary>Builds the <see cref="CanaryTracker"/> for the latest revision. Pure.</summary>
internal static class RevisionCanaryFactory
{
    private const string Name = "revision";

    /// <param name="find">Returns a revision by its number; null if it is missing.</param>
    public static CanaryTracker Of(
        RolloutPlannerInputs state,
        ControlPlane cluster,
        IReadOnlyList<ControlPlaneNode> all,
        Func<long, Revision?> find,
        DateTimeOffset now
    )
    {
        var latest = Math.Max(state.Latest, state.HighestReferenced);
        var id = latest.ToString(CultureInfo.InvariantCulture);
        var staying = state.Nodes.Where(node => !node.IsLeaving).ToList();
        var stored = (cluster.Status?.RevisionCanaries ?? [])
            .Where(canary => IsOfLatest(canary) && !LeavesWithoutATrial(canary))
            .Select(canary => canary with { Id = id })
            .ToList();
        var isProved = staying.Exists(node => node.LastGood == latest);
        var isUntried = !state.Nodes.Select(node => node.LastGood).OfType<long>().Distinct().Any(HasProved);
        return new(Name, id, stored, [.. all.Where(node => staying.Exists(one => one.Name == node.Metadata.Name))], all, cluster, now)
        {
            Members = [.. staying.Where(node => !node.IsNew).Select(Member)],
            IsWatched = _ => !isProved,
            IsInEarlierTrial = name =>
                isUntried && staying.Exists(node => node.Name == name && node is { Reachable: true, IsCommitted: false }),
            NeedsResult = stored.Count > 0 && isUntried,
        };

        bool HasProved(long good) =>
            good == latest || (find(good) is { } before && find(latest) is { } after && IsSameChange(before, after, staying));

        bool IsOfLatest(CanaryNodeRecord canary) =>
            long.TryParse(canary.Id, CultureInfo.InvariantCulture, out var tried)
            && !IsEverywhere(tried)
            && (tried == latest || find(tried) is not { } before || find(latest) is not { } after || IsSameChange(before, after, staying));

        // A canary is stored before its target is set, and its demotion or removal may begin in between.
        bool LeavesWithoutATrial(CanaryNodeRecord canary) =>
            !canary.HasLeft && state.Nodes.Any(node => node.Name == canary.Node && node is { IsLeaving: true, IsCommitted: true });

        // A failure no longer matters once all remaining nodes run the revision, and it must not block the next revision.
        bool IsEverywhere(long revision) =>
            staying.Exists(node => !node.IsNew) && staying.TrueForAll(node => node.IsNew || node.LastGood >= revision);

        BatchRolloutNode Member(RolloutNode node)
        {
            var given = node.Target == latest || stored.Exists(canary => canary.Node == node.Name && !canary.HasLeft) ? id : null;
            var failure = node.Failed == node.Target ? node.FailureReason ?? "no reason was given" : null;
            return new(node.Name, IsControlPlane: true, given, node.IsCommitted ? given : null, node.Ready, node.Reachable, failure);
        }
    }

    /// <summary>
    /// Counts a canary as having seen its target if it has failed with the same change before. If it goes silent, it stays the only one.
    /// </summary>
    public static IReadOnlyList<RolloutNode> WithEarlierFailures(
        IReadOnlyList<RolloutNode> nodes,
        CanaryTracker trial,
        Func<long, Revision?> find
    )
    {
        return [.. nodes.Select(node => trial.IsCanary(node.Name) && HasFailed(node) ? node with { SawTarget = true } : node)];

        bool HasFailed(RolloutNode node) =>
            node.Failed is { } failed && find(failed) is { } before && find(node.Target) is { } after && IsSameChange(before, after, nodes);
    }

    /// <summary>
    /// Whether two revisions differ only in rotated keys, or in the kubelet files of added or removed nodes. Such a revision results from a
    /// key rotation or from replacing a pool's node, so it still contains any change that failed in the earlier revision.
    /// </summary>
    private static bool IsSameChange(Revision before, Revision after, IEnumerable<RolloutNode> staying)
    {
        var shared = FilesOf(before, node: "");
        return shared.SequenceEqual(FilesOf(after, node: ""))
            && staying
                .Where(node => !node.IsNew)
                .Select(node => (Before: FilesOf(before, node.Name), After: FilesOf(after, node.Name)))
                .All(own => own.Before.SequenceEqual(shared) || own.Before.SequenceEqual(own.After));
    }

    private static List<RevisionFile> FilesOf(Revision revision, string node) =>
        [.. RevisionKeys.Without(NodeKubeletFiles.Of(revision.Content.Files, node))];
}
